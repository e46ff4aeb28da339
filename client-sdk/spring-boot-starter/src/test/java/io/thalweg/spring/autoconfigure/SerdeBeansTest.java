package io.thalweg.spring.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.thalweg.client.api.serde.Serde;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import tools.jackson.databind.json.JsonMapper;

final class SerdeBeansTest {
    static final class Payment {
        private boolean isPaid;

        public boolean isPaid() {
            return isPaid;
        }
    }

    static final class Hidden {
        @SuppressWarnings("UnusedVariable") // The serde finds it by reflection.
        private long cents = 1999;
    }

    private static Object roundTrip(Object mapper, Object value) {
        var beans = new DefaultListableBeanFactory();
        beans.registerSingleton("mapper", mapper);
        Serde<Object> serde = SerdeBeans.of(beans, null).of(value.getClass());
        return serde.deserialize("t", ByteBuffer.wrap(serde.serialize("t", value)));
    }

    @Test
    void shouldReadAPropertyThatTheMapperCannotSet() {
        var payment = new Payment();
        payment.isPaid = true;

        for (Object mapper : List.of(new ObjectMapper(), new JsonMapper())) {
            assertThat(roundTrip(mapper, payment)).usingRecursiveComparison().isEqualTo(payment);
        }
    }

    @Test
    void shouldRejectAnObjectThatWouldLoseAllItsFields() {
        for (Object mapper : List.of(new ObjectMapper(), new JsonMapper())) {
            assertThatThrownBy(() -> roundTrip(mapper, new Hidden()))
                    .hasMessageContainingAll("[cents]", "add public getters");
        }
    }

    @Test
    void shouldAcceptAMapperThatCannotBeCopied() {
        assertThat(roundTrip(new ObjectMapper() {}, 1.5)).isEqualTo(1.5);
    }
}
