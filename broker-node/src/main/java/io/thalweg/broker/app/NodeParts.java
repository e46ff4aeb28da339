package io.thalweg.broker.app;

import io.thalweg.broker.membership.MetadataSession;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.metadata.app.MetadataNode;
import io.thalweg.metadata.model.BrokerId;

/**
 * The parts of a running broker that its stop has to handle one by one; {@code assembly} closes all of them.
 *
 * @param self the id of this broker
 * @param state how far it has started or stopped
 * @param storage the data directory and the store
 * @param voter its part in the metadata quorum, whether it votes or not
 * @param view the metadata image that requests see
 * @param membership sends commands and requests to the metadata leader
 * @param session the session with the metadata leader
 * @param client the client port
 * @param ports the ports that were bound
 * @param endpoints the addresses, for display
 * @param assembly everything that was built
 */
record NodeParts(
        BrokerId self,
        NodeState state,
        NodeStorage storage,
        MetadataNode voter,
        ImageView view,
        NodeMembership membership,
        MetadataSession session,
        ClientPort client,
        NodePorts ports,
        String endpoints,
        Assembly assembly) {}
