package io.thalweg.cli.console;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;

/**
 * The body of a call: {@code REQUEST}, or {@code ["ID_TOKEN",REQUEST]} without white space. The token is not in a
 * header, because 200 roles exceed the 8 KiB that proxies such as nginx allow there by default.
 *
 * @param idToken empty if there is none; not verified
 */
record CallBody(String idToken, ByteBuffer request) {
    /** The limit of the client port. */
    private static final int MAX_TOKEN_BYTES = 16 << 10;

    private static final Pattern JWT = Pattern.compile("[\\w-]+\\.[\\w-]+\\.[\\w-]+");

    static CallBody of(ByteBuffer whole) {
        ByteBuffer body = whole.slice();
        int last = body.limit() - 1;
        if (last < 1 || body.get(0) != '[' || body.get(1) != '"') {
            return new CallBody("", body);
        }
        int quote = 2;
        while (quote < last && body.get(quote) != '"') {
            quote++;
        }
        requireTokenFits(quote - 2);
        String token = US_ASCII.decode(body.slice(2, quote - 2)).toString();
        int start = quote + 2;
        if (start > last
                || body.get(quote + 1) != ','
                || body.get(last) != ']'
                || !JWT.matcher(token).matches()) {
            throw new IllegalArgumentException("the body is not an array of an ID token and a request");
        }
        return new CallBody(token, body.slice(start, last - start));
    }

    static void requireTokenFits(int bytes) {
        if (bytes > MAX_TOKEN_BYTES) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "TOKEN_TOO_LARGE",
                    "your ID token has " + bytes + " bytes, and the limit is 16 KiB",
                    "ask the administrator of the identity provider to include only the groups that Thalweg needs");
        }
    }

    @Override
    public String toString() {
        return "CallBody";
    }
}
