package dev.rondo.etcd.integration.jetcd.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Reads and writes at the endpoints that it is given. Makes some calls at the start and for each
 * line of its input, and prints the longest of them in milliseconds.
 */
public final class LongestWaitProgram {
  private static final ByteSequence KEY = Scenarios.bytes("key");

  private LongestWaitProgram() {}

  public static void main(String[] endpoints) throws Exception {
    try (Client client = Client.builder().endpoints(endpoints).build()) {
      KV kv = client.getKVClient();
      System.out.println(longestOf(kv, 100));
      while (System.in.read() == '\n') {
        System.out.println(longestOf(kv, 30));
      }
    }
  }

  private static long longestOf(KV kv, int calls) throws Exception {
    long longest = 0;
    boolean isAnswered = true;
    for (int call = 0; call < calls && isAnswered; call++) {
      long start = System.nanoTime();
      try {
        (call % 2 == 0 ? kv.get(KEY) : kv.put(KEY, KEY)).get(10, TimeUnit.SECONDS);
      } catch (TimeoutException e) {
        isAnswered = false;
      }
      longest = Math.max(longest, System.nanoTime() - start);
    }
    return TimeUnit.NANOSECONDS.toMillis(longest);
  }
}
