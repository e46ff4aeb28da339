package io.thalweg.client.internal.rpc.security;

import io.grpc.netty.NettyChannelBuilder;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.stream.tls.ClientTls;
import io.thalweg.stream.tls.TlsFileException;
import io.thalweg.stream.tls.TlsFiles;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The TLS of one client: whom it trusts, and its certificate if that is its credential. */
record EncryptedChannels(ClientTls context) {

    /** Reads the files; null for plaintext. */
    static @Nullable EncryptedChannels of(@Nullable Tls trust, @Nullable Credentials credentials) {
        TlsFiles anonymous = new TlsFiles(null, null, trust == null ? null : trust.ca());
        TlsFiles files = credentials == null ? anonymous : credentials.dispatch(new WithCertificate(anonymous));
        if (trust == null && files.certificate() != null) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_CONFIG, "a client certificate needs TLS; call tls(...) on the builder, too");
        }
        try {
            return trust == null ? null : new EncryptedChannels(ClientTls.of(files));
        } catch (TlsFileException e) {
            throw ThalwegException.of(ErrorReason.INVALID_CONFIG, String.valueOf(e.getMessage()), Map.of(), e);
        }
    }

    NettyChannelBuilder secure(NettyChannelBuilder channel) {
        return channel.useTransportSecurity().sslContext(context);
    }

    private record WithCertificate(TlsFiles without) implements Credentials.Handler<TlsFiles> {
        @Override
        public TlsFiles onToken(Supplier<String> token, Duration reuse) {
            return without;
        }

        @Override
        public TlsFiles onPassword(String user, Supplier<String> password) {
            return without;
        }

        @Override
        public TlsFiles onCertificate(Path certificate, Path key) {
            return new TlsFiles(certificate, key, without.authorities());
        }
    }
}
