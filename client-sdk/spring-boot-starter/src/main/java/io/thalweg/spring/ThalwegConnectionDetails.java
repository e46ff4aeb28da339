package io.thalweg.spring;

import io.thalweg.client.ThalwegClientBuilder;
import org.springframework.boot.autoconfigure.service.connection.ConnectionDetails;

/** A service connection. A bean of this type overrides the brokers, TLS settings and credentials in the properties. */
@FunctionalInterface
public interface ThalwegConnectionDetails extends ConnectionDetails {
    /** Returns a new builder that is configured with the brokers, TLS settings and credentials. */
    ThalwegClientBuilder clientBuilder();
}
