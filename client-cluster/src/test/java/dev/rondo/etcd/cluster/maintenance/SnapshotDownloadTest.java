package dev.rondo.etcd.cluster.maintenance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.rondo.etcd.api.Bytes;
import dev.rondo.etcd.api.Code;
import dev.rondo.etcd.api.EtcdException;
import dev.rondo.etcd.api.Revision;
import dev.rondo.etcd.api.WriteOutcome;
import dev.rondo.etcd.balancer.endpoint.Endpoint;
import dev.rondo.etcd.balancer.internal.MemberKey;
import dev.rondo.etcd.balancer.internal.Rpc;
import dev.rondo.etcd.balancer.internal.TokenRejection;
import dev.rondo.etcd.cluster.FakeClusterCalls;
import dev.rondo.etcd.cluster.FakeStream;
import dev.rondo.etcd.wire.KVGrpc;
import dev.rondo.etcd.wire.MaintenanceGrpc;
import dev.rondo.etcd.wire.RangeResponse;
import dev.rondo.etcd.wire.ResponseHeader;
import dev.rondo.etcd.wire.SnapshotRequest;
import dev.rondo.etcd.wire.SnapshotResponse;
import dev.rondo.etcd.wire.StatusResponse;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@SuppressWarnings("FutureReturnValueIgnored") // some tests check only the stream and the file
class SnapshotDownloadTest {
  private static final Endpoint ENDPOINT = Endpoint.parse("http://10.0.0.1:2379");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final byte[] DATA = new byte[3 * 4096];

  static {
    new Random(1).nextBytes(DATA);
  }

  @TempDir Path folder;
  private Path file;
  private final FakeClusterCalls calls = new FakeClusterCalls(ENDPOINT);
  private final MaintenanceClient maintenance = new MaintenanceClient(calls);

  @BeforeEach
  void nameTheFileAndConfirmTheQuorum() {
    calls.reply(MaintenanceGrpc.getStatusMethod(), StatusResponse.getDefaultInstance());
    calls.reply(KVGrpc.getRangeMethod(), RangeResponse.getDefaultInstance());
    file = folder.resolve("backup.db");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 31, 32, 33, 512, 4096, 3 * 4096, 1 << 20})
  void writesTheSnapshotFromChunksOfAnySize(int pieceSize) throws Exception {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);

    deliver(whole(), pieceSize);
    stream().end();

    assertThat(snapshot.get())
        .isEqualTo(
            new Snapshot(
                file,
                DATA.length + 32,
                Bytes.of(sha256(DATA)),
                Revision.NONE,
                Optional.empty(),
                false));
    assertThat(file).hasBinaryContent(whole());
    assertNothingElseIsLeft();
  }

  @Test
  void requestsTheSnapshotFromTheGivenMemberWithoutRequiringALeader() {
    maintenance.async().snapshot(ENDPOINT, file);

    assertThat(stream().member().map(MemberKey::endpoint)).contains(ENDPOINT);
    assertThat(stream().rpc().kind()).isEqualTo(Rpc.Idempotency.READ);
    assertThat(stream().rpc().has(Rpc.Trait.LEADER)).isFalse();
    assertThat(stream().sent()).containsExactly(SnapshotRequest.getDefaultInstance());
    assertThat(stream().isHalfClosed()).isTrue();
  }

  @Test
  void requestsTheNextChunkOnlyAfterWritingThePreviousChunk() {
    var seen = new ArrayList<String>();
    maintenance
        .async()
        .snapshot(
            ENDPOINT,
            file,
            (written, remaining) ->
                seen.add(written + "/" + remaining + "/" + stream().requested()));
    assertThat(stream().requested()).isEqualTo(1);

    stream().deliver(piece(DATA, 0, 4096));
    stream().deliver(piece(DATA, 4096, 8192));

    assertThat(seen).containsExactly("4096/8192/0", "12288/0/0");
    assertThat(stream().requested()).isEqualTo(1);
    assertThat(partFiles()).singleElement().satisfies(part -> assertThat(part).hasSize(12288));
    assertThat(file).doesNotExist();
  }

  @Test
  void reportsTheRevisionAndVersionIfTheServerSendsThem() throws Exception {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);

    stream()
        .deliver(
            SnapshotResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setRevision(7))
                .setVersion("3.6.0")
                .setBlob(ByteString.copyFrom(whole()))
                .build());
    stream().end();

    assertThat(snapshot.get().revision()).isEqualTo(Revision.of(7));
    assertThat(snapshot.get().version()).contains("3.6.0");
  }

  @Test
  void createsTheFileWithOwnerOnlyPermissions() throws Exception {
    Assumptions.assumeTrue(
        FileSystems.getDefault().supportedFileAttributeViews().contains("posix"),
        "needs POSIX permissions");
    maintenance.async().snapshot(ENDPOINT, file);

    stream().deliver(piece(whole(), 0, 100));
    var ofPart = Files.getPosixFilePermissions(partFiles().get(0));
    stream().deliver(piece(whole(), 100, DATA.length + 32 - 100));
    stream().end();

    assertThat(PosixFilePermissions.toString(ofPart)).isEqualTo("rw-------");
    assertThat(Files.getPosixFilePermissions(file)).isEqualTo(ofPart);
  }

  @Test
  void replacesAnEarlierFileOnlyOnceTheNewOneIsWhole() throws Exception {
    Files.writeString(file, "earlier");
    maintenance.async().snapshot(ENDPOINT, file);

    deliver(whole(), 4096);
    String before = Files.readString(file);
    stream().end();

    assertThat(before).isEqualTo("earlier");
    assertThat(file).hasBinaryContent(whole());
    assertNothingElseIsLeft();
  }

  @Test
  void twoConcurrentSnapshotsToTheSameFileBothSucceed() throws Exception {
    var first = maintenance.async().snapshot(ENDPOINT, file);
    var firstStream = stream();
    var second = maintenance.async().snapshot(ENDPOINT, file);

    firstStream.deliver(piece(whole(), 0, DATA.length + 32));
    stream().deliver(piece(whole(), 0, 4096));
    firstStream.end();
    stream().deliver(piece(whole(), 4096, DATA.length + 32 - 4096));
    stream().end();

    assertThat(first.get()).isEqualTo(second.get());
    assertThat(file).hasBinaryContent(whole());
    assertNothingElseIsLeft();
  }

  @Test
  void writesToAStreamWhichItFlushesButLeavesOpen() throws Exception {
    try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(file), 1 << 20)) {
      var snapshot = maintenance.async().snapshot(ENDPOINT, out);

      deliver(whole(), 1000);
      stream().end();

      assertThat(snapshot.get().size()).isEqualTo(whole().length);
      assertThat(snapshot.get().toString()).contains(Bytes.of(sha256(DATA)).hex());
      assertThat(file).hasBinaryContent(whole());
      out.write(1);
      out.flush();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void saysThatACorruptOrTruncatedStreamMustBeDiscarded(boolean isTruncated) {
    byte[] damaged = isTruncated ? DATA.clone() : whole();
    damaged[5000] ^= 1;
    var snapshot = maintenance.async().snapshot(ENDPOINT, OutputStream.nullOutputStream());

    deliver(damaged, 4096);
    stream().end();

    EtcdException failure = failureOf(snapshot, EtcdException.class);
    assertThat(failure.code()).isEqualTo(Code.MALFORMED_RESPONSE);
    assertThat(failure).hasMessageContaining("must be discarded");
  }

  @Test
  void stopsTheDownloadIfTheStreamCannotBeWritten() throws Exception {
    OutputStream closed = OutputStream.nullOutputStream();
    closed.close();
    var snapshot = maintenance.async().snapshot(ENDPOINT, closed);

    deliver(Arrays.copyOf(DATA, 4096), 4096);

    assertThat(failureOf(snapshot, UncheckedIOException.class))
        .hasMessageContaining("must be discarded");
    assertThat(stream().isCancelled()).isTrue();
  }

  @Test
  void rejectsDataThatDoesNotMatchTheDigest() throws Exception {
    Files.writeString(file, "earlier");
    byte[] flipped = whole();
    flipped[5000] ^= 1;

    var failure = failureAfter(flipped);

    assertThat(failure.code()).isEqualTo(Code.MALFORMED_RESPONSE);
    assertThat(failure.outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
    assertThat(failure)
        .hasMessageStartingWith(
            "snapshot: the download is corrupt: its SHA-256 digest should be "
                + Bytes.of(sha256(DATA)).hex())
        .hasMessageEndingWith("[endpoint http://10.0.0.1:2379, attempts 1]");
    assertThat(file).hasContent("earlier");
    assertNothingElseIsLeft();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 31, 3 * 4096, 3 * 4096 + 31})
  void rejectsATruncatedSnapshot(int size) throws Exception {
    var failure = failureAfter(Arrays.copyOf(whole(), size));

    assertThat(failure.code()).isEqualTo(Code.MALFORMED_RESPONSE);
    assertThat(failure)
        .hasMessageStartingWith(
            "snapshot: the download is incomplete: the server ended the stream after "
                + size
                + " bytes, which is not a whole number of pages plus a digest");
    assertThat(file).doesNotExist();
    assertNothingElseIsLeft();
  }

  private EtcdException failureAfter(byte[] sent) {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    deliver(sent, 4096);
    stream().end();
    return failureOf(snapshot, EtcdException.class);
  }

  @Test
  void deletesThePartialFileWhenTheStreamFails() {
    var cut =
        EtcdException.of(
            Code.UNAVAILABLE,
            WriteOutcome.NOT_APPLIED,
            new EtcdException.Call("snapshot", ENDPOINT.toString(), 1),
            "connection reset",
            null);
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    deliver(DATA, 4096);
    assertThat(partFiles()).hasSize(1);

    stream().fail(cut);

    assertThat(failureOf(snapshot, EtcdException.class)).isSameAs(cut);
    assertThat(file).doesNotExist();
    assertNothingElseIsLeft();
  }

  @Test
  void restartsTheDownloadWhenTheTokenIsRejected() throws Exception {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    var refused = stream();

    refused.fail(failure(Code.INVALID_AUTH_TOKEN));

    assertThat(stream()).isNotSameAs(refused);
    assertThat(stream().sent()).hasSize(1);
    assertThat(stream().isHalfClosed()).isTrue();
    deliver(whole(), 4096);
    stream().end();
    assertThat(snapshot.get().size()).isEqualTo(whole().length);
  }

  @Test
  void failsIfTheTokenIsRejectedRepeatedlyOrDuringTheDownload() {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    for (int i = 0; i <= TokenRejection.MAX_TOKEN_RENEWALS; i++) {
      assertThat(snapshot).isNotDone();
      stream().fail(failure(Code.INVALID_AUTH_TOKEN));
    }
    assertThat(failureOf(snapshot, EtcdException.class).code()).isEqualTo(Code.INVALID_AUTH_TOKEN);

    var begun = maintenance.async().snapshot(ENDPOINT, file);
    deliver(DATA, 4096);
    stream().fail(failure(Code.INVALID_AUTH_TOKEN));
    assertThat(failureOf(begun, EtcdException.class).code()).isEqualTo(Code.INVALID_AUTH_TOKEN);
    assertNothingElseIsLeft();
  }

  private static EtcdException failure(Code code) {
    return EtcdException.of(
        code,
        WriteOutcome.NOT_APPLIED,
        new EtcdException.Call("snapshot", ENDPOINT.toString(), 1),
        "refused",
        null);
  }

  @Test
  void cancelsTheStreamIfTheFileCannotBeCreated() throws Exception {
    Path vanished = Files.createDirectory(folder.resolve("vanished"));
    var snapshot = maintenance.async().snapshot(ENDPOINT, vanished.resolve("backup.db"));
    Files.delete(vanished);

    stream().deliver(piece(DATA, 0, 4096));

    assertThat(failureOf(snapshot, UncheckedIOException.class))
        .hasMessage(
            "snapshot: cannot write "
                + vanished.resolve("backup.db")
                + ". Check that the directory is writable and has enough free space");
    assertThat(stream().isCancelled()).isTrue();
  }

  @Test
  void cancelsTheStreamIfWritingToTheFileFails() {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    stream().deliver(piece(DATA, 0, 4096));

    Thread.currentThread().interrupt(); // makes writing the next chunk to the file fail
    stream().deliver(piece(DATA, 4096, 4096));

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failureOf(snapshot, UncheckedIOException.class))
        .hasMessage(
            "snapshot: cannot write "
                + file
                + ". Check that the directory is writable and has enough free space")
        .hasCauseInstanceOf(IOException.class);
    assertThat(stream().isCancelled()).isTrue();
    assertNothingElseIsLeft();
  }

  @Test
  void endsTheStreamWhenTheListenerThrows() {
    var refusal = new IllegalStateException("enough");
    var snapshot =
        maintenance
            .async()
            .snapshot(
                ENDPOINT,
                file,
                (written, remaining) -> {
                  throw refusal;
                });

    stream().deliver(piece(DATA, 0, 4096));

    assertThat(failureOf(snapshot, IllegalStateException.class)).isSameAs(refusal);
    assertThat(stream().isCancelled()).isTrue();
    assertNothingElseIsLeft();
  }

  @Test
  void cancelsTheStreamAndDeletesThePartialFileWhenCancelled() {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    deliver(DATA, 4096);

    snapshot.cancel(true);

    assertNothingElseIsLeft();
    assertThat(stream().isCancelled()).isTrue();
    stream().deliver(piece(DATA, 0, 4096)); // a chunk that was already in flight
    calls.time().runDue();
    assertThat(catchThrowable(snapshot::join)).isInstanceOf(CancellationException.class);
    assertNothingElseIsLeft();
  }

  @Test
  void cancelsTheStreamAndDeletesThePartialFileWhenInterrupted() {
    var thrown = new AtomicReference<EtcdException>();
    var caller =
        new Thread(
            () ->
                thrown.set(
                    catchThrowableOfType(
                        EtcdException.class, () -> maintenance.snapshot(ENDPOINT, file))));
    caller.start();
    await().until(() -> calls.hasStream() && stream().requested() == 1);
    stream().deliver(piece(DATA, 0, 4096));
    assertThat(partFiles()).hasSize(1);

    caller.interrupt();

    await().until(() -> thrown.get() != null);
    assertNothingElseIsLeft();
    assertThat(stream().isCancelled()).isTrue();
    assertThat(thrown.get().code()).isEqualTo(Code.CANCELLED);
    assertThat(thrown.get().outcome()).isEqualTo(WriteOutcome.NOT_APPLIED);
  }

  @Test
  void givesUpOnASilentServer() {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);
    stream().deliver(piece(DATA, 0, 4096));

    calls.time().advance(TIMEOUT.multipliedBy(2));

    var failure = failureOf(snapshot, EtcdException.class);
    assertThat(failure.code()).isEqualTo(Code.DEADLINE_EXCEEDED);
    assertThat(failure).hasMessageContaining("the server sent no data for 10 s");
    assertThat(stream().isCancelled()).isTrue();
    assertNothingElseIsLeft();
  }

  @Test
  void doesNotTimeOutWhileChunksKeepArriving() throws Exception {
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);

    for (int i = 0; i < DATA.length + 32; i += 1024) {
      calls.time().advance(TIMEOUT.minusMillis(1));
      stream().deliver(piece(whole(), i, Math.min(1024, DATA.length + 32 - i)));
    }
    stream().end();

    assertThat(snapshot.get().size()).isEqualTo(DATA.length + 32);
  }

  @Test
  void aSlowProgressListenerDoesNotCauseATimeout() {
    var snapshot =
        maintenance
            .async()
            .snapshot(
                ENDPOINT,
                file,
                (written, remaining) -> calls.time().advance(TIMEOUT.multipliedBy(3)));

    stream().deliver(piece(DATA, 0, 4096));

    assertThat(snapshot).isNotDone();
    assertThat(stream().requested()).isEqualTo(1);
  }

  @Test
  void rejectsADirectoryOrAPathInAMissingDirectory() {
    for (Path wrong : List.of(folder, folder.resolve("missing/backup.db"))) {
      assertThatIllegalArgumentException()
          .isThrownBy(() -> maintenance.async().snapshot(ENDPOINT, wrong))
          .withMessage(
              "file must be the path of a file in an existing directory, but was \"" + wrong + '"');
    }
  }

  private FakeStream<SnapshotRequest, SnapshotResponse> stream() {
    return calls.stream();
  }

  private void deliver(byte[] bytes, int pieceSize) {
    for (int i = 0; i < bytes.length; i += pieceSize) {
      stream().deliver(piece(bytes, i, Math.min(pieceSize, bytes.length - i)));
    }
  }

  private static SnapshotResponse piece(byte[] bytes, int start, int size) {
    return SnapshotResponse.newBuilder()
        .setRemainingBytes(Math.max(0, DATA.length - start - size))
        .setBlob(ByteString.copyFrom(bytes, start, size))
        .build();
  }

  /** Returns everything that a server sends: the data, followed by its SHA-256 digest. */
  private static byte[] whole() {
    return Bytes.of(DATA).append(Bytes.of(sha256(DATA))).toByteArray();
  }

  private static byte[] sha256(byte[] data) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(data);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static <T extends Throwable> T failureOf(CompletableFuture<?> future, Class<T> type) {
    assertThat(future).isDone();
    return type.cast(catchThrowableOfType(ExecutionException.class, future::get).getCause());
  }

  private List<Path> partFiles() {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(path -> path.getFileName().toString().endsWith(".part")).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void assertNothingElseIsLeft() {
    assertThat(partFiles()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1, 1, 2, 3, Long.MAX_VALUE})
  void keepsASnapshotWithInvalidPagesAndReportsNoRevision(long child) throws Exception {
    ByteBuffer database = ByteBuffer.wrap(DATA.clone()).order(ByteOrder.LITTLE_ENDIAN);
    database.position(16).putInt(0xed0cdaed).putInt(2).putInt(4096).putInt(0).putLong(1);
    // Page 1, the root, is a branch with one element, which has an empty key.
    database.position(4096).putLong(1).putShort((short) 1).putShort((short) 1).putInt(0);
    database.putInt(16).putInt(0).putLong(child);
    var snapshot = maintenance.async().snapshot(ENDPOINT, file);

    deliver(database.array(), 4096);
    deliver(sha256(database.array()), 32);
    stream().end();

    assertThat(snapshot.get().revision()).isEqualTo(Revision.NONE);
    assertThat(file).hasSize(DATA.length + 32);
  }
}
