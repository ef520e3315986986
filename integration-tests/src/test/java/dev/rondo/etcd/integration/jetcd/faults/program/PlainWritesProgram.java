package dev.rondo.etcd.integration.jetcd.faults.program;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.election.LeaderKey;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Makes one write of each kind at the endpoint that it is given, and prints the notes. */
public final class PlainWritesProgram {
  private PlainWritesProgram() {}

  public static void main(String[] endpoints) {
    try (Client client = Client.builder().endpoints(endpoints).build()) {
      KV kv = client.getKVClient();
      ByteSequence key = Stage.bytes("key");
      Notebook notebook = new Notebook();
      Map.<Topic, CompletableFuture<?>>of(
              Topic.PUT, kv.put(key, key),
              Topic.DELETE, kv.delete(key),
              Topic.TXN, kv.txn().Then(Op.put(key, key, PutOption.DEFAULT)).commit(),
              Topic.PROCLAIM,
                  client.getElectionClient().proclaim(new LeaderKey(key, key, 1, 1), key))
          .forEach(
              (topic, call) -> notebook.call("writer: " + topic, topic, () -> call, any -> ""));
      notebook.notes().forEach(note -> System.out.println(note.line()));
    }
  }
}
