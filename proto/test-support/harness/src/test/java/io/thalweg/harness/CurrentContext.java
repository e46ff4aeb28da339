package io.thalweg.harness;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/** Passes a test its own {@link ExtensionContext}. */
final class CurrentContext implements ParameterResolver {
    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == ExtensionContext.class;
    }

    @Override
    public ExtensionContext resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return context;
    }
}
