package dev.rondo.etcd.integration;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.KeyRange;
import dev.rondo.etcd.coordination.Campaign;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Builds clients on one thread, uses them on another, and describes all threads that they start.
 */
public final class ThreadContextProgram {
  static final String HOST = "m0.etcd.test";

  private static final AtomicInteger HEIRS = new AtomicInteger();
  private static final ThreadLocal<String> CONTEXT =
      new InheritableThreadLocal<>() {
        @Override
        protected String childValue(String parent) {
          HEIRS.incrementAndGet();
          return parent;
        }
      };

  private ThreadContextProgram() {}

  /** Expects an endpoint, and the port of a DNS server that knows {@link #HOST}. */
  public static void main(String[] args) throws Exception {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    var dns = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[1]));
    String byName = "http://" + HOST + ":" + URI.create(args[0]).getPort();
    ByteSequence key = ByteSequence.from(new byte[] {'a'});

    Etcd etcd = callAs("builder", Etcd.builder().endpoints(byName).dnsServers(dns)::build);
    Client jetcd = callAs("builder", Client.builder().endpoints(args[0])::build);
    callAs("request", () -> use(etcd));
    callAs("request", () -> jetcd.getKVClient().put(key, key).get());

    Set<Thread> started = new HashSet<>(Thread.getAllStackTraces().keySet());
    started.removeAll(before);
    for (Thread thread : started) {
      ClassLoader loader = thread.getContextClassLoader();
      System.out.printf(
          "%s: loader %s, priority %d%n",
          thread.getName().replaceAll("-\\d+", ""),
          loader == null ? null : loader.getName(),
          thread.getPriority());
    }
    System.out.println(HEIRS + " threads have inherited the context");
  }

  /** Each campaign occupies a thread, so the caller has to start some. */
  private static List<Campaign> use(Etcd etcd) {
    etcd.kv().cache(KeyRange.all());
    etcd.coordination().lock("lock").acquire(Duration.ofMinutes(1));
    List<Campaign> campaigns = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      campaigns.add(
          etcd.coordination()
              .election("election")
              .startCampaign("me", leadership -> new CountDownLatch(1).await()));
    }
    return campaigns;
  }

  /** Runs a task with a context and a class loader of this name, in a group of low priority. */
  private static <T> T callAs(String name, Callable<T> task) throws Exception {
    var result =
        new FutureTask<>(
            () -> {
              CONTEXT.set(name);
              return task.call();
            });
    ThreadGroup group = new ThreadGroup(name);
    group.setMaxPriority(Thread.MIN_PRIORITY);
    Thread thread = new Thread(group, result);
    thread.setContextClassLoader(new ClassLoader(name, Etcd.class.getClassLoader()) {});
    thread.start();
    thread.join();
    return result.get();
  }
}
