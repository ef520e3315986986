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
 * Makes an {@link Observation} of each call of the application, which the registry's handlers turn
 * into a timer and a span. Background calls get none. Safe for use by many threads.
 *
 * <p>The parent is the current observation of the caller. That is also the current one in the
 * callbacks of the call's future, so calls that are made there stay in the trace.
 *
 * <p>No observation contains a key or a value. That is why its error is not the exception that the
 * caller gets, whose message may name a key.
 *
 * @see dev.rondo.etcd.balancer.Connection#addObserver
 */
public final class EtcdObservations implements CallObserver {
  /** The name of the observations, and so of their timer. */
  public static final String NAME = "etcd.client.calls";

  private final ObservationRegistry registry;
  private final KeyValues tags;

  /** Creates an observer that reports to {@code registry}. */
  public EtcdObservations(ObservationRegistry registry) {
    this(registry, KeyValues.empty());
  }

  /** Creates an observer that adds {@code tags}, which tell several connections apart. */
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

  /** The context has its tags from the start, so that predicates can choose by them. */
  private Observation.Context newContext(CallStart call) {
    // A sender gets a client span. No headers are sent, because calls may share a request.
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
