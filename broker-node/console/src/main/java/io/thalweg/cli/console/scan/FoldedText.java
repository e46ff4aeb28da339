package io.thalweg.cli.console.scan;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * A text to find in UTF-8 bytes, ignoring case by Unicode's full case mappings: {@code émile} finds {@code ÉMILE}, and
 * {@code strasse} finds {@code Straße}. It takes time linear in the bytes, whatever the text is, and allocates nothing.
 */
final class FoldedText {
    /** Stands for a byte that is not part of a UTF-8 character, and matches nothing. */
    private static final int MALFORMED = -1;

    private final int[] text;
    /** Knuth, Morris and Pratt: how much of the text still matches after a mismatch behind each of its characters. */
    private final int[] fallback;

    FoldedText(String wanted) {
        text = wanted.codePoints()
                .map(FoldedText::fold)
                .flatMap(folded ->
                        Character.toString(folded).toUpperCase(Locale.ROOT).codePoints())
                .toArray();
        fallback = new int[text.length];
        for (int i = 1; i < text.length; i++) {
            fallback[i] = advance(fallback[i - 1], text[i]);
        }
    }

    boolean isEmpty() {
        return text.length == 0;
    }

    boolean isIn(ByteBuffer bytes) {
        int matched = 0;
        int at = bytes.position();
        while (at < bytes.limit() && matched < text.length) {
            byte first = bytes.get(at);
            if (first >= 0) {
                matched = advance(matched, first >= 'a' && first <= 'z' ? first - ('a' - 'A') : first);
                at++;
            } else {
                int length = Integer.numberOfLeadingZeros(~first << 24);
                int character = decode(bytes, at, length);
                matched = character == MALFORMED ? 0 : advanceFolded(matched, fold(character));
                at += character == MALFORMED ? 1 : length;
            }
        }
        return matched == text.length;
    }

    private static int decode(ByteBuffer bytes, int at, int length) {
        if (length < 2 || length > 4 || length > bytes.limit() - at) {
            return MALFORMED;
        }
        int character = bytes.get(at) & (0x7f >> length);
        for (int i = 1; i < length; i++) {
            byte next = bytes.get(at + i);
            if ((next & 0xc0) != 0x80) {
                return MALFORMED;
            }
            character = (character << 6) | (next & 0x3f);
        }
        return character < 0x80 || !Character.isValidCodePoint(character) ? MALFORMED : character;
    }

    private static int fold(int character) {
        return Character.toUpperCase(Character.toLowerCase(character));
    }

    private int advanceFolded(int matched, int folded) {
        int index = Arrays.binarySearch(Expansions.CHARACTERS, folded);
        if (index < 0) {
            return advance(matched, folded);
        }
        String expansion = Expansions.UPPER_CASE.get(index);
        int length = matched;
        for (int i = 0; i < expansion.length() && length < text.length; i++) {
            length = advance(length, expansion.charAt(i));
        }
        return length;
    }

    private int advance(int matched, int next) {
        int length = matched;
        while (length > 0 && text[length] != next) {
            length = fallback[length - 1];
        }
        return text[length] == next ? length + 1 : 0;
    }

    /** The hundred or so letters whose upper case has several characters, such as ß. Loaded on first use. */
    private static final class Expansions {
        static final int[] CHARACTERS = IntStream.rangeClosed(0x80, Character.MAX_VALUE)
                .filter(character -> Character.isLowerCase(character) || Character.isTitleCase(character))
                .filter(character -> upperCase(character).length() > 1)
                .toArray();
        static final List<String> UPPER_CASE =
                Arrays.stream(CHARACTERS).mapToObj(Expansions::upperCase).toList();

        private static String upperCase(int character) {
            return Character.toString(character).toUpperCase(Locale.ROOT);
        }
    }
}
