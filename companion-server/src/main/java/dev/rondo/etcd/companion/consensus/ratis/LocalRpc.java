package dev.rondo.etcd.companion.consensus.ratis;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServerRpc;
import org.jspecify.annotations.Nullable;

/**
 * Sends the requests of Ratis over our network. Ratis waits for the responses and interrupts
 * waiting threads. The receiver must not be interrupted in the middle of its work, so it runs on a
 * thread of the network.
 */
final class LocalRpc implements RaftServerRpc {
  private final RpcType type;
  private final RatisConsensus node;

  LocalRpc(RpcType type, RatisConsensus node) {
    this.type = type;
    this.node = node;
  }

  /** A request to the receiving member. */
  private interface ServerRequest<R> {
    CompletableFuture<R> ask(RatisConsensus peer) throws IOException;
  }

  @Override
  public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request)
      throws IOException {
    return send(request.getServerRequest(), peer -> peer.receiver().append(request));
  }

  @Override
  public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
    var vote = send(request.getServerRequest(), peer -> done(peer.server().requestVote(request)));
    // Unlike etcd, Ratis ignores a vote that shows an empty log. There would be no second leader if
    // the first one died before it had reached every member.
    return vote.toBuilder().clearLastEntry().build();
  }

  @Override
  public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
    // Ratis sends snapshots as files. The companion's are not files, and use sendSnapshot.
    throw RatisInternals.unexpectedCall("installSnapshot");
  }

  /**
   * Sends the applied state to the receiver of a heartbeat, and returns the last index that it
   * covers. The state is captured on arrival, so a lost request leaves nothing to close.
   */
  long sendSnapshot(AppendEntriesRequestProto heartbeat) throws IOException {
    return send(
        heartbeat.getServerRequest(),
        peer -> {
          var snapshot = node.capture();
          if (snapshot == null) {
            throw new IOException("the leader has stopped");
          }
          peer.receiver().install(heartbeat.getLeaderTerm(), snapshot);
          return done(snapshot.last().getIndex());
        });
  }

  @Override
  public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
      throws IOException {
    return send(
        request.getServerRequest(), peer -> done(peer.server().startLeaderElection(request)));
  }

  private static <R> CompletableFuture<R> done(R reply) {
    return CompletableFuture.completedFuture(reply);
  }

  private <R> R send(RaftRpcRequestProto header, ServerRequest<R> serverRequest)
      throws IOException {
    var reply =
        node.call(
            PeerIds.member(header.getReplyId()),
            peer -> {
              try {
                return serverRequest.ask(peer);
              } catch (IOException e) {
                return CompletableFuture.failedFuture(e);
              }
            });
    try {
      return reply.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while calling a peer");
    } catch (ExecutionException e) {
      throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
    }
  }

  @Override
  public RpcType getRpcType() {
    return type;
  }

  @Override
  public @Nullable InetSocketAddress getInetSocketAddress() {
    return null; // there is no socket
  }

  @Override
  public void addRaftPeers(Collection<RaftPeer> peers) {
    // The network knows its members.
  }

  @Override
  public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
    // There is no connection to reopen.
  }

  @Override
  public void start() {
    // The member attaches itself to the network when it has started completely.
  }

  @Override
  public void close() {
    // The creator of the network closes it.
  }
}
