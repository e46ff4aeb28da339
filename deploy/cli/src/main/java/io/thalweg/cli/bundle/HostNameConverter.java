package io.thalweg.cli.bundle;

import io.thalweg.broker.config.HostPort;
import io.thalweg.cli.cert.HostConverter;
import java.util.Locale;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the DNS name or IP address of one host, in lower case. */
final class HostNameConverter implements ITypeConverter<String> {
    @Override
    public String convert(String text) {
        String host = new HostConverter().convert(text).toLowerCase(Locale.ROOT);
        if (host.startsWith("*") || new HostPort(host, 0).isWildcard()) {
            throw new TypeConversionException("'" + text + "' is a wildcard; specify the name or address of one host");
        }
        return host;
    }
}
