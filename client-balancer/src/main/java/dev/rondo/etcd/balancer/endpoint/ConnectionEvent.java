package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.DurationText;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * An event that an application cannot see in the results of its calls, such as a disconnect, a
 * retry or a new etcd leader. To receive events, register a {@code ConnectionListener} with the
 * builder's {@code listener} method or with {@code Connection.addListener}.
 *
 * <p>Each kind of event is a record that is nested in this interface. The interface is not sealed,
 * because later versions may add events, so ignore any event that you do not know.
 */
public interface ConnectionEvent {
  /** The client has connected to an endpoint, and can send calls to it. */
  record Connected(Endpoint endpoint) implements ConnectionEvent {}

  /**
   * The client has lost its connection to an endpoint, or cannot connect to it.
   *
   * <p>While the endpoint stays unreachable, this event is repeated only if the error code changes.
   * {@link dev.rondo.etcd.balancer.Connection#endpoints} shows why the latest connection attempt
   * failed.
   *
   * @param endpoint the endpoint
   * @param failure why the endpoint is not connected
   */
  record Disconnected(Endpoint endpoint, EndpointFailure failure) implements ConnectionEvent {}

  /**
   * A member responds so much more slowly than the others that the client sends reads to other
   * members; see {@link PickPolicy#QUICKEST}. The member counts as slow until a {@link
   * NoLongerSlow} event follows, or until its connection is closed.
   *
   * @param endpoint the member's endpoint
   * @param by how much longer the member takes than the fastest member. {@link
   *     EndpointStatus#slowBy} returns later measurements
   */
  record Slow(Endpoint endpoint, Duration by) implements ConnectionEvent {
    @Override
    public String toString() {
      return "Slow[endpoint=" + endpoint + ", by=" + DurationText.rounded(by) + "]";
    }
  }

  /** A member that was {@link Slow} has recovered, and gets its share of the reads again. */
  record NoLongerSlow(Endpoint endpoint) implements ConnectionEvent {}

  /**
   * A call or a stream has failed at one endpoint, and fails over to another endpoint if there is
   * one.
   *
   * @param operation the name of the operation, such as {@code put}
   * @param from the endpoint at which the call or stream failed
   * @param code why it failed
   */
  record Rotated(String operation, Endpoint from, Code code) implements ConnectionEvent {}

  /**
   * An attempt has failed, and the client retries the call.
   *
   * @param operation the name of the operation, such as {@code put}
   * @param attempt the number of the upcoming attempt, where a call's first attempt is number 1.
   *     Attempts that a learner (a non-voting member) has rejected are not counted
   * @param code why the previous attempt failed
   */
  record Retried(String operation, int attempt, Code code) implements ConnectionEvent {}

  /**
   * Endpoint discovery has replaced the client's endpoints with those from DNS or from the
   * cluster's member list.
   *
   * @param endpoints the new endpoints
   */
  record EndpointsChanged(List<Endpoint> endpoints) implements ConnectionEvent {
    /** Creates the event with an immutable copy of the list. */
    public EndpointsChanged {
      endpoints = List.copyOf(endpoints);
    }
  }

  /**
   * Endpoint discovery has failed, because DNS or the cluster's member list could not be read or
   * contained no endpoint. The client keeps using the endpoints that it has. While discovery keeps
   * failing, this event is repeated only if the reason changes.
   *
   * @param source {@code DNS} or {@code member list}
   * @param reason a one-line description of the failure
   */
  record DiscoveryFailed(String source, String reason) implements ConnectionEvent {}

  /**
   * The endpoints belong to a different cluster than before. Either etcd has been restored from a
   * backup with new IDs, or the list of endpoints has been replaced. Watches and caches start over.
   *
   * @param before the previous cluster ID
   * @param clusterId the new cluster ID
   */
  record ClusterChanged(long before, long clusterId) implements ConnectionEvent {
    /** Returns a description with the IDs in hexadecimal, as in etcd's logs. */
    @Override
    public String toString() {
      return "ClusterChanged[before=%x, clusterId=%x]".formatted(before, clusterId);
    }
  }

  /**
   * The client has detected that etcd's data has been replaced, because etcd was restored from a
   * backup or the endpoints lead to another cluster. Watches and caches start over, and leases are
   * renewed immediately. The client cannot detect every restore.
   *
   * @param revision the revision of the new data
   */
  record StoreReplaced(Revision revision) implements ConnectionEvent {}

  /**
   * The client has learned who the etcd leader is. This event is sent for the first leader that a
   * member reports, and for the leader of each new Raft term.
   *
   * @param leader the leader's member ID
   * @param term the Raft term
   */
  record LeaderSeen(MemberId leader, long term) implements ConnectionEvent {}

  /**
   * A watch, cache, lease, lock or campaign has ended without the application closing it, and the
   * application has no handler that would be told. The client also logs a warning that says what
   * has ended and what to do.
   *
   * @param kind {@code watch}, {@code cache}, {@code lease}, {@code lock} or {@code campaign}
   * @param code why it has ended
   */
  record UnhandledEnd(String kind, Code code) implements ConnectionEvent {}

  /** A typed view or the service registry has read a value that its codec cannot decode. */
  record UndecodableValue() implements ConnectionEvent {}

  /**
   * The application's process was paused for 3 s or more, for example by a long garbage collection.
   * This event is sent at most once a minute. A client that has no calls, watches or leases may not
   * notice a pause.
   *
   * @param atLeast a lower bound for the length of the pause: the time by which one of the client's
   *     timers was late
   */
  record ProcessPaused(Duration atLeast) implements ConnectionEvent {
    @Override
    public String toString() {
      return "ProcessPaused[atLeast=" + DurationText.rounded(atLeast) + "]";
    }
  }

  /**
   * The client's gRPC channel has failed, for example because the JVM ran out of memory, and the
   * client has replaced it. The client reconnects to all endpoints.
   */
  record ChannelReplaced() implements ConnectionEvent {}

  /**
   * The certificate or key files that are configured in {@link dev.rondo.etcd.balancer.Tls} have
   * changed, and the client has loaded their new contents. After this event, the client replaces
   * its existing connections one by one.
   *
   * @param trusted the number of trusted certificates, or 0 if the JDK's trust store is used
   * @param identity the client certificate, if there is one
   */
  record CredentialsReloaded(int trusted, Optional<ClientCertificate> identity)
      implements ConnectionEvent {}
}
