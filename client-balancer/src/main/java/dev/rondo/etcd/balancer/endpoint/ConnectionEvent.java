package dev.rondo.etcd.balancer.endpoint;

import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.MemberId;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.internal.units.DurationText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** An event of a connection that callers do not see in the results of their calls. */
public interface ConnectionEvent {
  /** An endpoint was connected, and receives calls from now on. */
  record Connected(Endpoint endpoint) implements ConnectionEvent {}

  /**
   * An endpoint was disconnected, or could not be reached. Sent once until the endpoint is
   * connected again, and once more whenever the error code changes; {@link
   * dev.rondo.etcd.balancer.Connection#endpoints} has the reason of the latest attempt.
   *
   * @param endpoint the endpoint
   * @param failure the reason
   */
  record Disconnected(Endpoint endpoint, EndpointFailure failure) implements ConnectionEvent {}

  /**
   * A member answers so much later than others that reads avoid it; see {@link
   * PickPolicy#QUICKEST}. It stays slow until {@link NoLongerSlow}, or until its connection ends.
   *
   * @param endpoint the endpoint of the member
   * @param by how much longer than the quickest member it takes; {@link EndpointStatus#slowBy} has
   *     later measurements
   */
  record Slow(Endpoint endpoint, Duration by) implements ConnectionEvent {
    @Override
    public String toString() {
      return "Slow[endpoint=" + endpoint + ", by=" + DurationText.rounded(by) + "]";
    }
  }

  /** A member that was {@link Slow} gets its share of the reads again. */
  record NoLongerSlow(Endpoint endpoint) implements ConnectionEvent {}

  /**
   * A call or a stream failed on an endpoint, and moves to another one.
   *
   * @param operation the name of the operation
   * @param from the endpoint that failed
   * @param code the reason
   */
  record Rotated(String operation, Endpoint from, Code code) implements ConnectionEvent {}

  /**
   * A call is retried.
   *
   * @param operation the name of the operation
   * @param attempt the number of the attempt that follows, counted from 1; attempts that a learner
   *     refused do not count
   * @param code why the previous attempt failed
   */
  record Retried(String operation, int attempt, Code code) implements ConnectionEvent {}

  /**
   * The endpoints were replaced with those from DNS or the member list.
   *
   * @param endpoints the new list
   */
  record EndpointsChanged(List<Endpoint> endpoints) implements ConnectionEvent {
    /** Copies the list. */
    public EndpointsChanged {
      endpoints = List.copyOf(endpoints);
    }
  }

  /**
   * DNS or the member list could not be read, or had no endpoint. The known endpoints stay in use.
   * Sent once until discovery succeeds, and again when the reason changes.
   *
   * @param source {@code DNS} or {@code member list}
   * @param reason the reason in one line
   */
  record DiscoveryFailed(String source, String reason) implements ConnectionEvent {}

  /**
   * The endpoints now belong to another cluster: etcd was restored from a backup with new ids, or
   * the list of endpoints was replaced. Watches and caches start again.
   *
   * @param before the previous cluster id
   * @param clusterId the new cluster id
   */
  record ClusterChanged(long before, long clusterId) implements ConnectionEvent {
    /** Returns the ids in hexadecimal, as etcd logs them. */
    @Override
    public String toString() {
      return "ClusterChanged[before=%x, clusterId=%x]".formatted(before, clusterId);
    }
  }

  /**
   * The store has gone back to a backup, or is that of another cluster. Watches and caches start
   * again, and leases are renewed at once. Not every restore can be noticed.
   *
   * @param revision the revision of the store that is used from now on
   */
  record StoreReplaced(Revision revision) implements ConnectionEvent {}

  /**
   * A member reported a leader that was not known yet, or the leader of a new term.
   *
   * @param leader the member that leads
   * @param term the raft term
   */
  record LeaderSeen(MemberId leader, long term) implements ConnectionEvent {}

  /**
   * Something has ended by itself, and the application has no handler for that. A warning in the
   * log says what it was, and what helps.
   *
   * @param kind {@code watch}, {@code cache}, {@code lease}, {@code lock} or {@code campaign}
   * @param code the reason
   */
  record UnhandledEnd(String kind, Code code) implements ConnectionEvent {}

  /** A typed view or the service registry has met a value that its codec cannot decode. */
  record UndecodableValue() implements ConnectionEvent {}

  /**
   * This process has not run for three seconds or more, as in a long garbage collection. Sent at
   * most once a minute. A client without calls, watches and leases may not notice.
   *
   * @param atLeast how late a timer of the client was
   */
  record ProcessPaused(Duration atLeast) implements ConnectionEvent {
    @Override
    public String toString() {
      return "ProcessPaused[atLeast=" + DurationText.rounded(atLeast) + "]";
    }
  }

  /**
   * The gRPC channel failed, for example because memory ran out, and was replaced. All endpoints
   * are connected again.
   */
  record ChannelReplaced() implements ConnectionEvent {}

  /**
   * The files of {@link dev.rondo.etcd.balancer.Tls} have changed, and their new contents are used
   * from now on. After this event, the existing connections to endpoints are replaced one by one.
   *
   * @param trusted the number of trusted certificates; 0 for the JDK's trust store
   * @param identity the client certificate, if there is one
   */
  record CredentialsReloaded(int trusted, Optional<ClientCertificate> identity)
      implements ConnectionEvent {}
}
