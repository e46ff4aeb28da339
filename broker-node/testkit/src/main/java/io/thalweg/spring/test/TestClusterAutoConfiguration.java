package io.thalweg.spring.test;

import io.thalweg.spring.ThalwegConnectionDetails;
import io.thalweg.spring.autoconfigure.ThalwegAutoConfiguration;
import io.thalweg.testkit.ThalwegCluster;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;

/** Connects the application to its {@link ThalwegCluster} bean, regardless of the brokers in its properties. */
@AutoConfiguration(before = ThalwegAutoConfiguration.class)
@ConditionalOnClass(ThalwegConnectionDetails.class)
@ConditionalOnBean(ThalwegCluster.class)
public final class TestClusterAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    ThalwegConnectionDetails thalwegClusterConnectionDetails(ThalwegCluster cluster) {
        return cluster::clientBuilder;
    }
}
