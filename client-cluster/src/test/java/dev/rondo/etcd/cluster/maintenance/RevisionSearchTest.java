package dev.rondo.etcd.cluster.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Revision;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RevisionSearchTest {
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 16, 17, 18, 100})
  void findsOnlyTheRevisionItselfInChunksOfAnySize(int chunkSize) {
    for (int offset = 0; offset <= 23; offset++) {
      ByteString data =
          ByteString.copyFrom(
              ByteBuffer.allocate(40).position(offset).putLong(300).put((byte) '_').array());

      assertThat(contains(data, chunkSize, 300)).as("at offset %d", offset).isTrue();
      assertThat(contains(data, chunkSize, 299)).as("at offset %d", offset).isFalse();
      assertThat(contains(data, chunkSize, 301)).as("at offset %d", offset).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 7, 16, 17, 18, 100})
  void acceptsACompactionAtOrAfterTheRevision(int chunkSize) {
    ByteString data =
        ByteString.copyFromUtf8("scheduledCompactRev")
            .concat(
                ByteString.copyFrom(ByteBuffer.allocate(17).putLong(300).put((byte) '_').array()));

    assertThat(contains(data, chunkSize, 299)).isTrue();
    assertThat(contains(data, chunkSize, 300)).isTrue();
    assertThat(contains(data, chunkSize, 301)).isFalse();
  }

  private static boolean contains(ByteString data, int chunkSize, long revision) {
    RevisionSearch search = new RevisionSearch(Revision.of(revision));
    for (int start = 0; start < data.size(); start += chunkSize) {
      search.add(data.substring(start, Math.min(data.size(), start + chunkSize)));
    }
    return search.isFound();
  }
}
