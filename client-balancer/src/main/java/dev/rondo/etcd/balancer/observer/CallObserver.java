package dev.rondo.etcd.balancer.observer;

/**
 * A hook for metrics and tracing that is notified of each call. A call is one operation that the
 * application starts, such as a put or the acquisition of a lock, however many requests and retries
 * it takes.
 *
 * <pre>{@code
 * CallObserver printer =
 *     call -> end -> System.out.println(call.operation() + " took " + end.duration());
 * Connection connection = Connection.builder().endpoints(endpoints).observer(printer).build();
 * }</pre>
 *
 * <p>An observer must be thread-safe. The observer and its observations may run on I/O threads, so
 * they <b>must not block</b>. If they throw an exception, the client logs it, and the call is not
 * affected.
 *
 * <p>Observers are not notified of the probes with which the client checks the members' health, or
 * of the messages on streams: watch events and the automatic renewals of leases.
 */
@FunctionalInterface
public interface CallObserver {
  /**
   * Called when a call starts, before anything is sent. This method runs on the thread that makes
   * the call, so it can read that thread's context, such as the current span. Many threads may call
   * it at the same time.
   *
   * @return the observation that receives this call's attempts and its end, or {@link
   *     CallObservation#NONE} to ignore the call
   */
  CallObservation onStart(CallStart call);
}
