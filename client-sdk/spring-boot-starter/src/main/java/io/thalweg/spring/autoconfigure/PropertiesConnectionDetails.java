package io.thalweg.spring.autoconfigure;

import static io.thalweg.spring.autoconfigure.ThalwegProperties.ifSet;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import io.thalweg.client.api.security.Tls;
import io.thalweg.spring.ThalwegConnectionDetails;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The connection that the settings describe: the profile first, then what overrides it. */
record PropertiesConnectionDetails(ThalwegProperties properties) implements ThalwegConnectionDetails {
    @Override
    public ThalwegClientBuilder clientBuilder() {
        ThalwegClientBuilder builder = ThalwegClient.builder();
        ThalwegProperties.Security security = properties.security();
        if (security.tls() || security.certificate() != null) {
            builder.tls(Tls.trustingSystem()); // First, so that it does not replace the CAs of a profile.
        }
        ifSet(
                properties.profile(),
                name -> builder.profile(
                        Path.of(name).getParent() == null ? Profile.named(name) : Profile.read(Path.of(name))));
        ifSet(properties.bootstrap(), brokers -> builder.bootstrap(String.join(",", brokers)));
        ifSet(security.authorities(), file -> builder.tls(Tls.trusting(Path.of(file))));
        ifSet(security.ca(), file -> builder.tls(Tls.trusting(Path.of(file))));
        credentials(security).ifPresent(builder::credentials);
        return builder;
    }

    private static Optional<Credentials> credentials(ThalwegProperties.Security security) {
        List<Credentials> named = new ArrayList<>();
        ifSet(security.token(), token -> named.add(Credentials.token(token)));
        ifSet(security.tokenFile(), file -> named.add(Credentials.tokenFile(Path.of(file))));
        ifSet(
                security.passwordFile(),
                file -> named.add(Credentials.passwordFile(required(security.user(), "user"), Path.of(file))));
        if (security.password() != null || security.user() != null && security.passwordFile() == null) {
            named.add(
                    Credentials.password(required(security.user(), "user"), required(security.password(), "password")));
        }
        if (security.certificate() != null || security.key() != null) {
            named.add(Credentials.certificate(
                    Path.of(required(security.certificate(), "certificate")),
                    Path.of(required(security.key(), "key"))));
        }
        if (named.size() > 1) {
            throw new IllegalArgumentException(
                    "thalweg.security has several credentials; keep one of token, token-file, password, password-file and certificate");
        }
        return named.stream().findFirst();
    }

    private static String required(@Nullable String value, String name) {
        if (value == null) {
            throw new IllegalArgumentException("the credential is incomplete; set thalweg.security." + name);
        }
        return value;
    }
}
