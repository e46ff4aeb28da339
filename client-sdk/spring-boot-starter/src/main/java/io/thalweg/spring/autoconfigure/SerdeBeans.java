package io.thalweg.spring.autoconfigure;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.serde.jackson2.Jackson2Serde;
import io.thalweg.serde.json.JsonSerde;
import io.thalweg.spring.ThalwegSerdes;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import tools.jackson.databind.json.JsonMapper;

/** Finds the formats of an application: its serde beans, and its Jackson. */
final class SerdeBeans {
    private SerdeBeans() {}

    /** @param registry null if the schema registry is not enabled */
    static ThalwegSerdes of(ConfigurableListableBeanFactory beans, @Nullable RegistrySerdes registry) {
        Map<ResolvableType, Serde<?>> own = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(Serde.class)) {
            Serde<?> serde = (Serde<?>) beans.getBean(name);
            ResolvableType declared = beans.containsBeanDefinition(name)
                    ? beans.getMergedBeanDefinition(name).getResolvableType()
                    : ResolvableType.forInstance(serde);
            ResolvableType type = declared.as(Serde.class).getGeneric(0);
            if (type.resolve() == null) {
                throw new IllegalStateException("bean " + name + " must say what it serializes, as Serde<Order> does");
            }
            own.put(type, registry == null ? serde : registry.connect(type.getType(), serde));
        }
        Function<Type, Serde<?>> json = json(beans);
        return new ThalwegSerdes(own, type -> {
            JsonTypes.requireData(type);
            return registry == null ? json.apply(type) : registry.create(type, json);
        });
    }

    /** Where both versions are present, the one whose mapper the application has configured counts. */
    private static Function<Type, Serde<?>> json(ConfigurableListableBeanFactory beans) {
        boolean three = ClassUtils.isPresent("tools.jackson.databind.ObjectMapper", beans.getBeanClassLoader());
        boolean two = ClassUtils.isPresent("com.fasterxml.jackson.databind.ObjectMapper", beans.getBeanClassLoader());
        if (two && (!three || Jackson2.hasMapper(beans) && !Jackson3.hasMapper(beans))) {
            return Jackson2.serdes(beans);
        }
        if (three) {
            return Jackson3.serdes(beans);
        }
        return type -> {
            throw new IllegalArgumentException("there is no format for " + type.getTypeName()
                    + "; declare a Serde bean for it, or add spring-boot-starter-json");
        };
    }

    /** Loaded only where Jackson 2 is. */
    private static final class Jackson2 {
        static boolean hasMapper(BeanFactory beans) {
            return beans.getBeanProvider(ObjectMapper.class).getIfUnique() != null;
        }

        static Function<Type, Serde<?>> serdes(BeanFactory beans) {
            ObjectMapper mapper = beans.getBeanProvider(ObjectMapper.class)
                    .getIfUnique(() -> new ObjectMapper().findAndRegisterModules());
            // Jackson cannot copy a subclass that does not provide for it.
            boolean copyable = mapper.getClass().getName().startsWith("com.fasterxml.jackson.");
            return type -> {
                Jackson2Serde<Object> serde = Jackson2Serde.ofType(type, mapper);
                return copyable ? serde.restoreFields() : serde;
            };
        }
    }

    /** Loaded only where Jackson 3 is. */
    private static final class Jackson3 {
        static boolean hasMapper(BeanFactory beans) {
            return beans.getBeanProvider(JsonMapper.class).getIfUnique() != null;
        }

        static Function<Type, Serde<?>> serdes(BeanFactory beans) {
            JsonMapper mapper = beans.getBeanProvider(JsonMapper.class).getIfUnique(JsonMapper::shared);
            // The copy of a subclass would lack its methods.
            boolean copyable = mapper.getClass() == JsonMapper.class;
            return type -> {
                JsonSerde<Object> serde = JsonSerde.ofType(type, mapper);
                return copyable ? serde.restoreFields() : serde;
            };
        }
    }
}
