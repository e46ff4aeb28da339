package io.thalweg.broker.config;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The PEM files of one side of the broker. The paths are absolute; whether the files exist is not known yet.
 *
 * @param prefix of the settings that name them, for messages: {@code tls} or {@code peer.tls}
 * @param certificate the broker's chain, its own certificate first
 * @param key its private key
 * @param authorities who signs the other end; null only towards clients, which then have no certificates
 */
public record TlsPaths(
        String prefix, Path certificate, Path key, @Nullable Path authorities) {}
