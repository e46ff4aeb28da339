package io.thalweg.broker.transaction.coordinator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.thalweg.broker.group.GroupId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TransactionalIdTest {
    @Test
    void shouldPlaceAMembersIdInThePartitionOfItsGroup() {
        TransactionalId id = TransactionalId.ofMember("shop/billing", "m-1");

        assertThat(new TransactionalId(id.value()).member())
                .isEqualTo(new TransactionalId.Member("shop/billing", "m-1"));
        assertThat(id.coordinatorPartition(64)).isEqualTo(new GroupId("shop/billing").coordinatorPartition(64));
        assertThat(TransactionalId.named("billing").member()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "line\nbreak", "__member/m-1/billing", "__member/"})
    void shouldRefuseAName(String name) {
        assertThatIllegalArgumentException().isThrownBy(() -> TransactionalId.named(name));
    }

    @Test
    void shouldLimitTheLengthInBytes() {
        assertThat(TransactionalId.named("é".repeat(256)).value()).hasSize(256);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TransactionalId.named("é".repeat(257)))
                .withMessageContaining("1 to 512 bytes");
    }
}
