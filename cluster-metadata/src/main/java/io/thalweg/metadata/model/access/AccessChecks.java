package io.thalweg.metadata.model.access;

/** Argument checks of the value records. */
final class AccessChecks {

    private AccessChecks() {}

    static void that(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    static void printable(String text, String what) {
        if (!isPrintable(text)) {
            throw new IllegalArgumentException(
                    what + " must have at most " + AccessLimits.MOST_CHARS + " characters, and no control characters");
        }
    }

    /** Whether the text is short and cannot forge a line of a log or a table. */
    static boolean isPrintable(String text) {
        return text.length() <= AccessLimits.MOST_CHARS && text.codePoints().noneMatch(AccessChecks::isControl);
    }

    /** Fixed ranges: the Unicode tables differ between Java versions, and all voters must decide alike. */
    private static boolean isControl(int point) {
        return Character.isISOControl(point)
                || (point >= 0x200B && point <= 0x200F)
                || (point >= 0x2028 && point <= 0x202E)
                || (point >= 0x2060 && point <= 0x206F)
                || (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE)
                || point == 0xFEFF;
    }
}
