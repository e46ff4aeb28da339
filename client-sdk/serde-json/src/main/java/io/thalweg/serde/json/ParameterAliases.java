package io.thalweg.serde.json;

import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/** Lets the constructor parameter {@code isPaid} accept "paid", if its field is written under that name. */
final class ParameterAliases extends NopAnnotationIntrospector {
    private final SerializationConfig writer;

    ParameterAliases(SerializationConfig writer) {
        this.writer = writer;
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(MapperConfig<?> config, Annotated member) {
        if (!(member instanceof AnnotatedParameter parameter)) {
            return null;
        }
        String name = config.getAnnotationIntrospector().findImplicitPropertyName(config, parameter);
        List<PropertyName> aliases =
                WrittenField.of(writer, writer.constructType(parameter.getDeclaringClass())).stream()
                        .filter(written -> !written.property().hasField()
                                && written.field().getName().equals(name))
                        .filter(WrittenField::hasWrittenType)
                        .map(written -> PropertyName.construct(written.name()))
                        .toList();
        return aliases.isEmpty() ? null : aliases;
    }
}
