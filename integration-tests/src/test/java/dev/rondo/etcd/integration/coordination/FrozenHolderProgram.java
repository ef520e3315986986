package dev.rondo.etcd.integration.coordination;

import static java.time.Duration.ofSeconds;

import dev.rondo.etcd.Etcd;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.coordination.HeldLock;
import dev.rondo.etcd.kv.KvClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Acquires a lock, and after each line of input says whether it still holds it. */
public final class FrozenHolderProgram {
  static final String LOCK = "lock";
  static final String GUARDED = "guarded";
  static final Duration TTL = ofSeconds(3);

  private FrozenHolderProgram() {}

  /**
   * Runs until its input ends.
   *
   * @param args the endpoints
   */
  public static void main(String[] args) throws IOException {
    try (Etcd etcd = Etcd.builder().endpoints(List.of(args)).build()) {
      HeldLock held = etcd.coordination().withTtl(TTL).lock(LOCK).acquire(ofSeconds(30));
      KvClient kv = held.kv();
      AtomicInteger losses = new AtomicInteger();
      held.onLoss(losses::incrementAndGet);
      System.out.println("held");
      BufferedReader input =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      while (input.readLine() != null) {
        boolean isHeld = held.isHeld();
        System.out.println(isHeld + " " + write(kv) + " " + losses);
      }
    }
  }

  private static String write(KvClient kv) {
    try {
      kv.put(GUARDED, "by the holder");
      return "written";
    } catch (EtcdException e) {
      return e.code().toString();
    }
  }
}
