package dev.rondo.etcd.companion.membership;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Collection;
import java.util.List;

/** Derives the ids of members and of clusters as etcd does. */
public final class MemberIds {
  private MemberIds() {}

  /**
   * Returns the id of an initial member of a cluster.
   *
   * @param peerUrls in any order
   * @param clusterToken the value of {@code --initial-cluster-token}, {@code etcd-cluster} by
   *     default
   */
  public static long initial(Collection<String> peerUrls, String clusterToken) {
    return hash(sortedAndJoined(peerUrls) + clusterToken);
  }

  /**
   * Returns the id of a member that is added to a running cluster. Within one second, the same URLs
   * give the same id.
   *
   * @param now the time on the proposer's clock; the id must be derived before the change is
   *     proposed, so that it is the same on all members
   */
  public static long added(Collection<String> peerUrls, Instant now) {
    return hash(sortedAndJoined(peerUrls) + now.getEpochSecond());
  }

  /** Returns the id of a cluster, which depends on the ids of its initial members. */
  public static long cluster(Collection<Long> initialMembers) {
    List<Long> sorted = initialMembers.stream().sorted(Long::compareUnsigned).toList();
    var bytes = ByteBuffer.allocate(Long.BYTES * sorted.size());
    sorted.forEach(bytes::putLong);
    return hash(bytes.array());
  }

  private static String sortedAndJoined(Collection<String> peerUrls) {
    return String.join("", peerUrls.stream().sorted().toList());
  }

  private static long hash(String text) {
    return hash(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the first eight bytes of the SHA-1 hash. */
  private static long hash(byte[] bytes) {
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-1").digest(bytes)).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new AssertionError(
          "this JVM has no SHA-1, which member IDs need; check its security providers", e);
    }
  }
}
