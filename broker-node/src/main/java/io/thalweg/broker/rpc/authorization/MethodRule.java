package io.thalweg.broker.rpc.authorization;

import io.thalweg.broker.rpc.RejectedException;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A row of the {@link MethodTable}, for a method with requests {@code Q} and responses {@code A}.
 *
 * @param check runs before the handler of a unary method
 * @param change describes a request for the audit log; returns null if the request changes nothing
 * @param metadataIndex returns the index of the change in the metadata log, or 0
 */
record MethodRule<Q, A>(Need need, Check<Q> check, Audit<Q> change, ToLongFunction<A> metadataIndex) {
    interface Check<Q> {
        void require(Caller caller, Q request) throws RejectedException;
    }

    interface Audit<Q> {
        @Nullable
        AdminChange describe(Q request);
    }
}
