package io.thalweg.objectstore;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.Headers;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Verifies Signature Version 4 as a server does: over the headers that arrived. For requests without a query. */
final class Signatures {

    private static final Pattern AUTHORIZATION =
            Pattern.compile("Credential=[^/]+/([^,]+), ?SignedHeaders=([^,]+), ?Signature=(\\w+)");

    private Signatures() {}

    static boolean isValid(String method, String path, Headers headers, String secret) {
        Matcher given = AUTHORIZATION.matcher(headers.getFirst("Authorization"));
        if (!given.find()) {
            return false;
        }
        var request = new StringBuilder(method + "\n" + path + "\n\n");
        for (String name : given.group(2).split(";")) {
            request.append(name + ":" + headers.getFirst(name) + "\n");
        }
        request.append("\n" + given.group(2) + "\n" + headers.getFirst("x-amz-content-sha256"));
        try {
            byte[] key = ("AWS4" + secret).getBytes(UTF_8);
            for (String part : given.group(1).split("/")) {
                key = mac(key, part);
            }
            String hash = HexFormat.of()
                    .formatHex(MessageDigest.getInstance("SHA-256")
                            .digest(request.toString().getBytes(UTF_8)));
            String signed = String.join("\n", "AWS4-HMAC-SHA256", headers.getFirst("x-amz-date"), given.group(1), hash);
            return HexFormat.of().formatHex(mac(key, signed)).equals(given.group(3));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static byte[] mac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }
}
