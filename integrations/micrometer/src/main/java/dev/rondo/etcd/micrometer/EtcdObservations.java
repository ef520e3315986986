package dev.rondo.etcd.micrometer;

import dev.rondo.etcd.balancer.observer.CallObservation;
import dev.rondo.etcd.balancer.observer.CallObserver;
import dev.rondo.etcd.balancer.observer.CallStart;
import io.micrometer.common.KeyValue;
import io.micrometer.common.KeyValues;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.SenderContext;
import java.util.Objects;

/**
 * Creates a Micrometer {@link Observation} for each of the application's etcd calls. The registry's
 * handlers turn the observations into a timer and tracing spans. Background calls are not observed.
 * Thread-safe.
 *
 * <pre>{@code
 * etcd.connection().addObserver(new EtcdObservations(observationRegistry));
 * }</pre>
 *
 * <p>An observation's parent is the observation that was current when the call was started. That
 * parent is also current in the callbacks of the call's future, so calls that you make in a
 * callback stay in the same trace.
 *
 * <p>Observations never contain keys or values. For that reason, the error of a failed observation
 * is a substitute for the exception that the caller gets, whose message may contain a key.
 *
 * @see dev.rondo.etcd.balancer.Connection#addObserver
 */
public final class EtcdObservations implements CallObserver {
  /** The name of the observations, which is also the name of their timer. */
  public static final String NAME = "etcd.client.calls";

  private final ObservationRegistry registry;
  private final KeyValues tags;

  /** Creates an observer that reports to {@code registry}. */
  public EtcdObservations(ObservationRegistry registry) {
    this(registry, KeyValues.empty());
  }

  /**
   * Creates an observer that adds {@code tags} to each observation, for example to distinguish
   * several connections.
   */
  public EtcdObservations(ObservationRegistry registry, Iterable<KeyValue> tags) {
    this.registry = Objects.requireNonNull(registry, "registry");
    this.tags = KeyValues.of(tags);
  }

  @Override
  public CallObservation onStart(CallStart call) {
    if (call.isBackground() || registry.isNoop()) {
      return CallObservation.NONE;
    }
    Observation observation = Observation.start(NAME, () -> newContext(call), registry);
    return new MicrometerCall(registry, observation, registry.getCurrentObservation());
  }

  /**
   * Creates the context with its tags already set, so that observation predicates can filter by
   * those tags.
   */
  private Observation.Context newContext(CallStart call) {
    // A SenderContext produces a client span. It propagates no trace headers, because several calls
    // may be batched into one request.
    SenderContext<CallStart> context =
        new SenderContext<>((carrier, name, value) -> {}, Kind.CLIENT);
    context.setCarrier(call);
    context.setRemoteServiceName("etcd");
    context.setContextualName("etcd " + call.operation());
    return context
        .addLowCardinalityKeyValues(tags)
        .addLowCardinalityKeyValue(KeyValue.of(CallTags.OPERATION, call.operation()));
  }

  @Override
  public String toString() {
    return "EtcdObservations[tags=" + tags + "]";
  }
}
