package io.thalweg.stream.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * TLS of the end that dials, for gRPC ({@code NettyChannelBuilder.sslContext}) and for direct streams ({@link #to}).
 * Each new connection uses the newest certificates. The host name is always checked. Without authorities, those of the
 * JVM are trusted. Thread-safe.
 */
public final class ClientTls extends SslContext {
    private final Supplier<TlsMaterial> source;
    private final CertificateRule rule;
    private final TlsLibrary library;
    private volatile Built built;

    private record Built(TlsMaterial material, SslContext context) {}

    /** @param source asked for each new connection, on its event loop */
    public ClientTls(Supplier<TlsMaterial> source, CertificateRule rule, TlsLibrary library) {
        this.source = source;
        this.rule = rule;
        this.library = library;
        this.built = build(source.get());
    }

    /** Reads the files now, and again for each new connection. */
    public static ClientTls of(TlsFiles files) throws TlsFileException {
        return new ClientTls(new RenewedFiles(files), CertificateRule.ANY, TlsLibrary.best());
    }

    /** What a new connection would use. */
    public TlsMaterial material() {
        return source.get();
    }

    /** For direct streams to that host, whose certificate must have its name. */
    public Encryption to(String host, int port) {
        return connection -> current().newHandler(connection.alloc(), host, port);
    }

    private SslContext current() {
        TlsMaterial material = source.get();
        Built now = built;
        if (!now.material().equals(material)) {
            now = build(material);
            built = now;
        }
        return now.context();
    }

    private Built build(TlsMaterial material) {
        SslContextBuilder builder = SslContextBuilder.forClient()
                .keyManager(material.keys())
                .trustManager(material.authorities().isEmpty() ? Trust.inSystem(rule) : material.trust(rule))
                .endpointIdentificationAlgorithm("HTTPS");
        return new Built(material, library.build(builder, ApplicationProtocolNames.HTTP_2));
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator memory, String host, int port) {
        return current().newEngine(memory, host, port);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator memory) {
        throw new UnsupportedOperationException("a certificate cannot be checked without the name of the host");
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return built.context().cipherSuites();
    }

    @SuppressWarnings("deprecation") // Netty has deprecated the type, and gRPC still asks for it.
    @Override
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return built.context().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return built.context().sessionContext();
    }
}
