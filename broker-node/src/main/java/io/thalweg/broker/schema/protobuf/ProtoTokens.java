package io.thalweg.broker.schema.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.math.BigInteger;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Prepares text for Wire's parser, which cannot be interrupted, and reads some tokens differently from protoc.
 *
 * <p>The parser recurses without a limit, and its time is quadratic in the number of top-level declarations and of
 * adjacent comments. It reads octal numbers as decimal, and knows neither {@code 1e+3} nor Unicode escapes.
 */
final class ProtoTokens {

    private static final int MAX_DECLARATIONS = 5_000;

    private static final Pattern TOKEN = Pattern.compile(
            "(?<comment>//[^\n]*+|/\\*.*?(?:\\*/|(?<unclosed>\\z)))"
                    + "|(?<string>\"(?:[^\"\\\\]++|\\\\.)*+\"?|'(?:[^'\\\\]++|\\\\.)*+'?)"
                    + "|(?<group>(?:optional|required|repeated)\\s++group\\s)"
                    + "|(?<exponent>[0-9.]++[eE][+-][0-9]++)|(?<octal>0[0-7]{1,22}+(?![\\w.]))|[\\w.]++"
                    + "|(?<open>[{\\[<])|(?<close>[}\\]>])",
            Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u\\p{XDigit}{4}|U\\p{XDigit}{8}|.)");
    private static final Pattern NOT_NEWLINE = Pattern.compile("[^\n]");

    private ProtoTokens() {}

    /** Returns equivalent text with the same line numbers. In its strings, each character stands for one byte. */
    static String prepare(String text) {
        StringBuilder prepared = new StringBuilder();
        Matcher token = TOKEN.matcher(text);
        int depth = 0;
        int declarations = 0;
        while (token.find()) {
            if (token.group("open") != null && ++depth > ParsedSchema.MAX_DEPTH) {
                throw SchemaException.tooDeep();
            }
            if (token.group("close") != null && --depth == 0 && ++declarations > MAX_DECLARATIONS) {
                throw SchemaException.invalid("The schema has more than " + MAX_DECLARATIONS
                        + " top-level declarations. Move some to referenced schemas.");
            }
            token.appendReplacement(prepared, Matcher.quoteReplacement(rewrite(token)));
        }
        return token.appendTail(prepared).toString();
    }

    static SchemaException groupsUnsupported() {
        return SchemaException.invalid("Protobuf groups are not supported. Use a nested message.");
    }

    private static String rewrite(Matcher token) {
        String text = token.group();
        if (token.group("group") != null) {
            throw groupsUnsupported();
        } else if (token.group("comment") != null && token.group("unclosed") == null) {
            return NOT_NEWLINE.matcher(text).replaceAll(" ");
        } else if (token.group("string") != null) {
            return new String(
                    ESCAPE.matcher(text)
                            .replaceAll(ProtoTokens::unescapeUnicode)
                            .getBytes(UTF_8),
                    ISO_8859_1);
        } else if (token.group("octal") != null) {
            return new BigInteger(text, 8).toString();
        }
        return token.group("exponent") != null ? text.replace("+", "") : text;
    }

    private static String unescapeUnicode(MatchResult match) {
        String escape = match.group();
        if (escape.length() < 6) {
            return Matcher.quoteReplacement(escape);
        }
        int codePoint = Integer.parseInt(escape.substring(2), 16);
        return codePoint < 128 ? "\\\\%03o".formatted(codePoint) : Character.toString(codePoint);
    }
}
