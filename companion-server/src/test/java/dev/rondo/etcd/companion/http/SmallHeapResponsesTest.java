package dev.rondo.etcd.companion.http;

import static dev.rondo.etcd.companion.http.SmallHeapServer.NO_MEMORY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.util.ArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that the responses of HTTP/1 and HTTP/2 do not fill a heap of 96 MiB beside a full store.
 */
@Timeout(value = 300, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Slow
@FullRun.Heavy
class SmallHeapResponsesTest {
  private static final String RANGE = "/v3/kv/range";
  private static final String TXN = "/v3/kv/txn";
  private static final String ALL = "{'key':'AA==','range_end':'AA=='}";
  private static final String ALL_KEYS = "{'key':'AA==','range_end':'AA==','keys_only':true}";

  private static SmallHeapServer server;
  private static int keys;

  @BeforeAll
  static void start() throws IOException {
    server = new SmallHeapServer(1);
    keys = server.fill(1, 1_000_000);
  }

  @AfterEach
  void theServerRecovers() throws IOException {
    server.disconnect();
  }

  @AfterAll
  static void stop() throws IOException {
    server.close();
  }

  @Test
  void manyClientsReadAFullStoreAtOnce() throws IOException {
    var readers = new ArrayList<RawClient>();

    for (int turn = 0; turn < 40; turn++) {
      readers.add(server.connect(turn).post(RANGE, ALL).awaitResponse());
    }

    assertThat(readers.get(0).response()).endsWith(count(keys));
    assertThat(readers.get(1).response()).endsWith(count(keys));
  }

  @Test
  void thousandsOfUnreadStreamsAreRefusedBeforeTheyFillTheHeap() throws IOException {
    var client = server.connect(1);

    for (int i = 0; i < 8000; i++) {
      client.post(RANGE, "{'key':'azA='}");
    }

    assertThat(client.response()).containsAnyOf(NO_MEMORY, "reset", count(1));
  }

  @Test
  void responsesWithManyKeysAreRefusedBeforeTheyFillTheHeap() throws IOException {
    try (var crowded = new SmallHeapServer(1)) {
      int smallKeys = crowded.fill(50, 4);
      var first = crowded.connect(1).post(RANGE, ALL_KEYS).awaitResponse();

      for (int turn = 0; turn < 8; turn++) {
        assertThat(crowded.connect(turn).post(RANGE, ALL_KEYS).response()).contains(NO_MEMORY);
      }

      assertThat(first.response()).endsWith(count(smallKeys));

      var reads = ("{'request_range':" + ALL_KEYS + "},").repeat(100);
      var readOnly = "{'success':[" + reads + "{'request_range':" + ALL + "}]}";
      var deleting = "{'success':[" + reads + "{'request_delete_range':{'key':'azA='}}]}";
      assertThat(crowded.connect(0).post(TXN, readOnly).response())
          .contains("the transaction reads more keys than fit into the heap");
      assertThat(crowded.connect(0).post(TXN, deleting).response())
          .contains("the transaction was applied, but");
      assertThat(crowded.connect(0).post(RANGE, ALL).response()).endsWith(count(smallKeys - 1));
    }
  }

  private static String count(int count) {
    return "\"count\":\"" + count + "\"}";
  }
}
