package io.thalweg.cli.cert;

import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a DNS name, which may begin with a wildcard, or an IP address. With a port it would cover no host. */
public final class HostConverter implements ITypeConverter<String> {
    private static final Pattern NAME = Pattern.compile("(\\*\\.)?[\\w-]{1,63}(\\.[\\w-]{1,63}){0,126}");
    private static final Pattern IP_V6 = Pattern.compile("(\\p{XDigit}{0,4}:){2,7}[\\p{XDigit}.]*");

    @Override
    public String convert(String text) {
        String host = text.strip().replaceFirst("^\\[(.*)]$", "$1");
        if (!NAME.matcher(host).matches() && !IP_V6.matcher(host).matches()) {
            throw new TypeConversionException("'" + text + "' is not a DNS name or IP address; do not include a port");
        }
        return host;
    }
}
