package io.thalweg.spring.test;

import io.thalweg.spring.ThalwegConnectionDetails;
import io.thalweg.testkit.ThalwegCluster;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** What {@link EmbeddedThalweg} adds to the context. */
final class EmbeddedBroker {
    @Bean
    ThalwegCluster thalwegCluster() {
        return ThalwegCluster.start(1);
    }

    /** Primary, or a test would reach the real cluster of an application that has such a bean of its own. */
    @Bean
    @Primary
    ThalwegConnectionDetails embeddedThalwegConnectionDetails(ThalwegCluster thalwegCluster) {
        return thalwegCluster::clientBuilder;
    }
}
