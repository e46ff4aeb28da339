package io.thalweg.spring;

import io.thalweg.client.ThalwegClientBuilder;

/** A bean that customizes the client builder after the application's properties have been applied. */
@FunctionalInterface
public interface ThalwegClientCustomizer {
    void customize(ThalwegClientBuilder builder);
}
