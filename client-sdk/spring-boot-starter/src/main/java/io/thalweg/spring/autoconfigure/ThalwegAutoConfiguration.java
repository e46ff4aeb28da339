package io.thalweg.spring.autoconfigure;

import static io.thalweg.spring.autoconfigure.ThalwegProperties.ifSet;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.observe.Interceptor;
import io.thalweg.client.api.producer.Acks;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.spring.ThalwegClientCustomizer;
import io.thalweg.spring.ThalwegConnectionDetails;
import io.thalweg.spring.ThalwegSerdes;
import io.thalweg.spring.ThalwegTemplate;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Fallback;
import org.springframework.context.annotation.Role;
import org.springframework.core.env.Environment;

/**
 * Auto-configures the client, the template and the listeners. The application can replace the connection details, the
 * client or the serde selection with its own beans.
 */
@AutoConfiguration
@EnableConfigurationProperties(ThalwegProperties.class)
public final class ThalwegAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    ThalwegConnectionDetails thalwegConnectionDetails(ThalwegProperties properties) {
        return new PropertiesConnectionDetails(properties);
    }

    @Bean
    @ConditionalOnMissingBean
    ThalwegClient thalwegClient(
            ThalwegConnectionDetails connection,
            ThalwegProperties properties,
            Environment environment,
            ObjectProvider<Interceptor> interceptors,
            ObjectProvider<ThalwegClientCustomizer> customizers) {
        ThalwegClientBuilder builder = connection.clientBuilder();
        ifSet(environment.getProperty("spring.application.name"), builder::clientId);
        ifSet(properties.clientId(), builder::clientId);
        ifSet(properties.rack(), builder::rack);
        ifSet(properties.useProxy(), builder::useProxy);
        ifSet(properties.connectTimeout(), builder::connectTimeout);
        ifSet(properties.requestTimeout(), builder::requestTimeout);
        ifSet(properties.closeTimeout(), builder::closeTimeout);
        if (!properties.failFast()) {
            builder.connectInBackground();
        }
        interceptors.orderedStream().forEach(builder::intercept);
        customizers.orderedStream().forEach(customizer -> customizer.customize(builder));
        return builder.connect();
    }

    @Bean
    @ConditionalOnMissingBean
    ThalwegSerdes thalwegSerdes(ConfigurableListableBeanFactory beans, ThalwegProperties properties) {
        ThalwegProperties.Registry settings = properties.schemaRegistry();
        if (!settings.enabled()) {
            return SerdeBeans.of(beans, null);
        }
        SchemaRegistry registry = beans.getBeanProvider(SchemaRegistry.class)
                .getIfAvailable(() -> beans.getBean(ThalwegClient.class).schemas());
        return SerdeBeans.of(beans, new RegistrySerdes(registry, settings.autoRegister()));
    }

    /** A template that the application defines coexists with this one, and takes precedence where its types match. */
    @Bean
    @Fallback
    ThalwegTemplate<?, ?> thalwegTemplate(SharedProducer shared) {
        return new ThalwegTemplate<>(shared.producer());
    }

    @Bean
    SharedProducer thalwegProducer(ThalwegClient client, ThalwegSerdes serdes, ThalwegProperties properties) {
        return new SharedProducer(
                serdes, (keys, values) -> build(client.producer(keys, values), properties.producer()));
    }

    private static Producer<Object, Object> build(
            ProducerBuilder<Object, Object> builder, ThalwegProperties.Producing settings) {
        ifSet(settings.acks(), acks -> builder.acks(acks).idempotent(acks != Acks.NONE));
        ifSet(settings.compression(), builder::compression);
        ifSet(settings.keyless(), builder::keyless);
        ifSet(settings.linger(), builder::linger);
        ifSet(settings.batchSize(), size -> builder.batchSize(Math.toIntExact(size.toBytes())));
        ifSet(settings.bufferMemory(), size -> builder.bufferMemory(size.toBytes()));
        ifSet(settings.deliveryTimeout(), builder::deliveryTimeout);
        return builder.build();
    }

    @Bean
    DeclaredTopics thalwegTopics(ThalwegClient client, ObjectProvider<NewTopic> topics) {
        return new DeclaredTopics(client.admin(), topics);
    }

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static ListenerBeans thalwegListenerBeans(ConfigurableListableBeanFactory beans) {
        return new ListenerBeans(beans);
    }

    @Bean
    AnnotatedListeners thalwegListeners(
            ListenerBeans beans,
            ThalwegClient client,
            ThalwegSerdes serdes,
            SharedProducer shared,
            ThalwegProperties properties,
            ConfigurableApplicationContext context) {
        return new AnnotatedListeners(
                beans, new ListenerFactory(client, serdes, shared, properties.listener(), context), context);
    }
}
