package io.thalweg.codec.hash;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import org.junit.jupiter.api.Test;

final class HashFunctionTest {

    @Test
    void shouldDeriveTheKeysForTheExampleOfRfc7677() {
        HashFunction function = HashFunction.SHA_256;
        byte[] salted = function.pbkdf2("pencil", Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ=="), 4_096);

        assertThat(function.storedKey(salted))
                .asBase64Encoded()
                .isEqualTo("WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY=");
        assertThat(function.serverKey(salted))
                .asBase64Encoded()
                .isEqualTo("wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=");
    }
}
