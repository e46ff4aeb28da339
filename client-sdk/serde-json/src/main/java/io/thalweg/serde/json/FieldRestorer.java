package io.thalweg.serde.json;

import com.fasterxml.jackson.annotation.JsonCreator;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.SimpleBeanPropertyDefinition;

/**
 * Jackson skips a property that it wrote but cannot set, as if a newer writer had added it, and the field keeps its
 * default. This reads such a property into its field, or rejects the class if that is impossible.
 */
final class FieldRestorer extends ValueDeserializerModifier {
    private final SerializationConfig writer;

    private FieldRestorer(SerializationConfig writer) {
        this.writer = writer;
    }

    /** @param writer determines the names of the written properties */
    static JacksonModule module(SerializationConfig writer) {
        return new SimpleModule(FieldRestorer.class.getName()) {
            @Override
            public void setupModule(SetupContext context) {
                context.addDeserializerModifier(new FieldRestorer(writer));
                context.appendAnnotationIntrospector(new ParameterAliases(writer));
            }
        };
    }

    @Override
    public List<BeanPropertyDefinition> updateProperties(
            DeserializationConfig config, BeanDescription.Supplier description, List<BeanPropertyDefinition> found) {
        BeanDescription bean = description.get();
        if (bean.getBeanClass().isRecord() || bean.findJsonValueAccessor() != null) {
            return found;
        }
        Set<String> handled = JacksonApi.ignoredProperties(config, bean);
        for (BeanPropertyDefinition property : bean.findProperties()) {
            // Jackson has removed the properties that annotations exclude from those that it found.
            if (property.couldDeserialize() || !found.contains(property)) {
                handled.add(property.getName());
            }
        }
        List<BeanPropertyDefinition> properties = new ArrayList<>(found);
        for (WrittenField written : WrittenField.of(writer, bean.getType())) {
            boolean derived = isDerivedByCreator(written, found);
            if (handled.contains(written.name()) || derived && hasFactory(config, bean)) {
                continue;
            }
            if (written.hasWrittenType() && written.field().getAnnotated().trySetAccessible()) {
                put(
                        properties,
                        SimpleBeanPropertyDefinition.construct(
                                config, written.annotatedField(), PropertyName.construct(written.name())));
            } else if (!derived) {
                throw unreadable(written);
            }
        }
        return properties;
    }

    /** Keeps the position of the getter, because a class may be written as an array. */
    private static void put(List<BeanPropertyDefinition> properties, BeanPropertyDefinition field) {
        int index = properties.stream()
                .map(BeanPropertyDefinition::getName)
                .toList()
                .indexOf(field.getName());
        if (index < 0) {
            properties.add(field);
        } else {
            properties.set(index, field);
        }
    }

    /** A factory method may return a shared instance, which a record must not modify. */
    private static boolean hasFactory(DeserializationConfig config, BeanDescription bean) {
        return bean.getFactoryMethods().stream()
                .map(method -> config.getAnnotationIntrospector().findCreatorAnnotation(config, method))
                .anyMatch(mode -> mode != null && mode != JsonCreator.Mode.DISABLED);
    }

    private static boolean isDerivedByCreator(WrittenField written, List<BeanPropertyDefinition> properties) {
        List<String> parameters = properties.stream()
                .filter(BeanPropertyDefinition::hasConstructorParameter)
                .map(BeanPropertyDefinition::getName)
                .toList();
        return !parameters.isEmpty() && parameters.stream().noneMatch(written::isSetBy);
    }

    private static IllegalArgumentException unreadable(WrittenField written) {
        return new IllegalArgumentException("the property '" + written.name() + "' of "
                + written.field().getDeclaringClass().getName() + " is written but cannot be set, because "
                + (written.hasWrittenType()
                        ? "its package is not open"
                        : "the field " + written.field().getName() + " has another type than the getter")
                + "; add a setter or a @JsonCreator constructor, or mark the getter"
                + " @JsonProperty(access = READ_ONLY) if its value is computed");
    }

    /** Lombok names a builder's method after the field, so {@code isPaid(boolean)} must also accept "paid". */
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription.Supplier description, BeanDeserializerBuilder builder) {
        if (builder.getBuildMethod() == null) {
            return builder;
        }
        List<SettableBeanProperty> methods = new ArrayList<>();
        builder.getProperties().forEachRemaining(methods::add);
        for (WrittenField written :
                WrittenField.of(writer, builder.getBuildMethod().getType())) {
            if (!builder.hasProperty(PropertyName.construct(written.name())) && !builder.hasIgnorable(written.name())) {
                methods.stream()
                        .filter(method -> written.isSetBy(method.getName()))
                        .findFirst()
                        .ifPresentOrElse(
                                method -> builder.addProperty(method.withSimpleName(written.name())),
                                () -> requireDerived(config, builder, written));
            }
        }
        return builder;
    }

    /** A builder may compute a property that it does not accept, but not one that callers can set afterwards. */
    private void requireDerived(DeserializationConfig config, BeanDeserializerBuilder builder, WrittenField written) {
        JavaType built = builder.getBuildMethod().getType();
        if (!written.isSettable() || isAcceptedIndirectly(config, builder, written) || isIgnored(built, written)) {
            return;
        }
        throw new IllegalArgumentException("the property '" + written.name() + "' of "
                + built.getRawClass().getName() + " is written, but its builder does not accept it; add a method"
                + " to the builder, or mark the getter @JsonProperty(access = READ_ONLY) if it need not be read");
    }

    private static boolean isAcceptedIndirectly(
            DeserializationConfig config, BeanDeserializerBuilder builder, WrittenField written) {
        List<PropertyName> aliases = new ArrayList<>();
        builder.getProperties().forEachRemaining(method -> aliases.addAll(method.findAliases(config)));
        return builder.getAnySetter() != null || aliases.contains(PropertyName.construct(written.name()));
    }

    private boolean isIgnored(JavaType built, WrittenField written) {
        BeanDescription bean = JacksonApi.describe(writer, built);
        var ignorals = writer.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo());
        return ignorals != null && ignorals.getIgnored().contains(written.name());
    }
}
