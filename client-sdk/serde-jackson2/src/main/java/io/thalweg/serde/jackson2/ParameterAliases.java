package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Lets the constructor parameter {@code isPaid} accept "paid", if its field is written under that name. */
final class ParameterAliases extends NopAnnotationIntrospector {
    private final SerializationConfig writer;

    ParameterAliases(SerializationConfig writer) {
        this.writer = writer;
    }

    @Override
    public @Nullable List<PropertyName> findPropertyAliases(Annotated member) {
        if (!(member instanceof AnnotatedParameter parameter)) {
            return null;
        }
        String name = writer.getAnnotationIntrospector().findImplicitPropertyName(parameter);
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
