package io.thalweg.broker.membership;

import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.ChangeVotersResponse;
import io.thalweg.proto.v1.DescribeVotersResponse;
import java.util.concurrent.CompletableFuture;

/** Requests to the metadata leader about the voters. Each completes in bounded time, or fails. */
public interface VoterRequests {

    /** Lists the voters as the metadata leader sees them. */
    CompletableFuture<DescribeVotersResponse> list();

    /** Changes the voters. */
    CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest request);
}
