package io.thalweg.stream.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.UncheckedIOException;
import javax.net.ssl.SSLException;

/** Who does the ciphering. */
public enum TlsLibrary {
    /** Native, from netty-tcnative: as fast without the JVM's optimising compiler as with it. */
    BORINGSSL,
    /** Always there. */
    JDK;

    /** The only version that is spoken. */
    public static final String PROTOCOL = "TLSv1.3";

    /** BoringSSL if it is on the class path and can be loaded here. */
    public static TlsLibrary best() {
        return OpenSsl.isAvailable() && SslProvider.isTlsv13Supported(SslProvider.OPENSSL) ? BORINGSSL : JDK;
    }

    /** Why {@link #best} is the JDK. */
    public static String whyNotNative() {
        return String.valueOf(OpenSsl.unavailabilityCause());
    }

    /**
     * Builds a context of this library. Its native memory goes with the last reference to it.
     *
     * @param applicationProtocol offered by ALPN; an end that does not know it is still accepted
     */
    public SslContext build(SslContextBuilder builder, String applicationProtocol) {
        try {
            return builder.sslProvider(this == BORINGSSL ? SslProvider.OPENSSL : SslProvider.JDK)
                    .protocols(PROTOCOL)
                    .applicationProtocolConfig(new ApplicationProtocolConfig(
                            ApplicationProtocolConfig.Protocol.ALPN,
                            ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                            ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                            applicationProtocol))
                    .build();
        } catch (SSLException e) {
            throw new UncheckedIOException("cannot set up " + PROTOCOL + " with " + this, e);
        }
    }
}
