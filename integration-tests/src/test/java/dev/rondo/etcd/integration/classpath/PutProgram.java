package dev.rondo.etcd.integration.classpath;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;

/** Writes a key with jetcd's API, and prints whose client did it. */
public final class PutProgram {
  private PutProgram() {}

  /** Expects an endpoint. */
  public static void main(String[] args) throws Exception {
    ByteSequence key = ByteSequence.from("key", UTF_8);
    PutOption option = PutOption.DEFAULT; // programs have such constants before they have a client
    try (Client client = Client.builder().endpoints(args[0]).namespace(key).build()) {
      client.getKVClient().put(key, key, option).get();
      System.out.println(ClientProgram.LAST_WORDS + " with " + client.getClass().getName());
    }
  }
}
