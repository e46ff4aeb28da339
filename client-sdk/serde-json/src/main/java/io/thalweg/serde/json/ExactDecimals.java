package io.thalweg.serde.json;

import java.math.BigDecimal;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;

/** Makes an untyped decimal, as in a map or a tree, a {@code BigDecimal} if a {@code double} would lose digits. */
final class ExactDecimals extends JsonParserDelegate {
    ExactDecimals(JsonParser json) {
        super(json);
    }

    @Override
    public NumberTypeFP getNumberTypeFP() {
        return losesDigits(delegate) ? NumberTypeFP.BIG_DECIMAL : delegate.getNumberTypeFP();
    }

    @Override
    public Number getNumberValue() {
        return losesDigits(delegate) ? delegate.getDecimalValue() : delegate.getNumberValue();
    }

    /** Parses the text itself, because the parser converts between the types that it was asked for. */
    private static boolean losesDigits(JsonParser json) {
        if (!json.hasToken(JsonToken.VALUE_NUMBER_FLOAT) || json.isNaN()) {
            return false;
        }
        String text = json.getString();
        double rounded = Double.parseDouble(text);
        return Double.isInfinite(rounded) || BigDecimal.valueOf(rounded).compareTo(new BigDecimal(text)) != 0;
    }
}
