package dev.rondo.etcd.benchmarks.watches;

import com.sun.management.OperatingSystemMXBean;
import dev.rondo.etcd.benchmarks.LiveHeap;
import dev.rondo.etcd.benchmarks.Worker;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.logging.Level;
import java.util.logging.Logger;

/**
 * Runs one client in its own process. It accepts these commands:
 *
 * <ul>
 *   <li>{@code create COUNT}: creates idle watches, and returns the milliseconds that this took and
 *       the bytes of heap per watch;
 *   <li>{@code hear PREFIX COUNT WARM-UP-MILLIS MILLIS}: receives events after a warm-up, and
 *       returns their number and the nanoseconds of CPU time that they took.
 * </ul>
 */
public final class WatchWorker implements Worker.Service {
  private static final OperatingSystemMXBean PROCESS =
      (OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean();

  private final WatchTarget target;

  private WatchWorker(WatchTarget target) {
    this.target = target;
  }

  /** Serves until standard input ends. The only argument is the port of the server. */
  public static void serve(String[] arguments, WatchTarget.WatchTargetFactory watchTargetFactory) {
    Logger.getLogger("").setLevel(Level.WARNING);
    Worker.serve(() -> new WatchWorker(watchTargetFactory.open(Integer.parseInt(arguments[0]))));
  }

  @Override
  public List<String> answer(String command) throws Exception {
    String[] words = command.split(" ", -1);
    return switch (words[0]) {
      case "create" -> List.of(create(Integer.parseInt(words[1])));
      case "hear" ->
          List.of(
              hear(
                  words[1],
                  Integer.parseInt(words[2]),
                  Long.parseLong(words[3]),
                  Long.parseLong(words[4])));
      default -> throw new IllegalArgumentException("unknown command " + command);
    };
  }

  private String create(int count) throws Exception {
    // Creates one watch before, so that memory that a client needs only once does not count.
    target.open(WatchKeys.IDLE + "first/", 1, (events, bytes) -> {});
    long before = LiveHeap.bytes();
    long start = System.nanoTime();
    target.open(WatchKeys.IDLE, count, (events, bytes) -> {});
    long nanos = System.nanoTime() - start;
    long each = (LiveHeap.bytes() - before) / count;
    target.close();
    return nanos / 1_000_000 + " " + each;
  }

  private String hear(String prefix, int count, long warmUpMillis, long millis) throws Exception {
    LongAdder heard = new LongAdder();
    LongAdder bytes = new LongAdder();
    target.open(
        prefix,
        count,
        (events, valueBytes) -> {
          heard.add(events);
          bytes.add(valueBytes);
        });
    Thread.sleep(warmUpMillis);
    long eventsBefore = heard.sum();
    long cpuBefore = PROCESS.getProcessCpuTime();
    Thread.sleep(millis);
    long events = heard.sum() - eventsBefore;
    long cpu = PROCESS.getProcessCpuTime() - cpuBefore;
    target.close();
    if (events == 0) {
      throw new IllegalStateException(prefix + ": no event came in " + millis + " ms");
    }
    check(heard, bytes);
    return events + " " + cpu;
  }

  /** Compares both counters. They may differ briefly while the last events arrive. */
  private static void check(LongAdder heard, LongAdder bytes) throws InterruptedException {
    long end = System.nanoTime() + 5_000_000_000L;
    while (bytes.sum() != heard.sum() * WatchKeys.VALUE_SIZE) {
      if (System.nanoTime() - end > 0) {
        throw new IllegalStateException(
            heard.sum() + " events had " + bytes.sum() + " bytes of values");
      }
      Thread.sleep(10);
    }
  }
}
