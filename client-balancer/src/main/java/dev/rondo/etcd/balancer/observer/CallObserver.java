package dev.rondo.etcd.balancer.observer;

/**
 * Is notified of each call over a connection. A call is what the application asked for, such as a
 * put or a lock, however many requests and retries it takes.
 *
 * <pre>{@code
 * CallObserver printer =
 *     call -> end -> System.out.println(call.operation() + " took " + end.duration());
 * Connection connection = Connection.builder().endpoints(endpoints).observer(printer).build();
 * }</pre>
 *
 * <p>An observer and its observations also run on threads that do I/O, so they <b>must not
 * block</b>. What they throw is logged, and does not affect the call.
 *
 * <p>Probes of members are no calls, and neither are the messages of streams: the events of
 * watches, and the renewals of kept leases.
 */
@FunctionalInterface
public interface CallObserver {
  /**
   * Is called before anything is sent, on the thread that makes the call. So it can read that
   * thread's context, such as the current span. Many threads call it at the same time.
   *
   * @return what is notified of the rest of this call; {@link CallObservation#NONE} to ignore it
   */
  CallObservation onStart(CallStart call);
}
