package dev.rondo.etcd.companion.rpc;

import static dev.rondo.etcd.testing.Patience.PATIENCE;
import static dev.rondo.etcd.testing.Patience.PATIENCE_MILLIS;
import static dev.rondo.etcd.testing.Silence.readUntilSilence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.rondo.etcd.testing.ServerLoops;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.DuplexChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The gate before handlers of the test's own, which write and close as they are told. */
class FaultGateTest {

  private static final int NUMBERS = 4 * 1024 * 1024;

  private final EventLoopGroup loops = ServerLoops.of(2);
  private final FaultGate gate = new FaultGate(loops);
  private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
  private Socket client;
  private Channel server;

  @BeforeEach
  void connect() throws Exception {
    var listening =
        new ServerBootstrap()
            .group(loops)
            .channelFactory(() -> gate.listener(pipeline -> {}))
            .childHandler(
                new ChannelInitializer<>() {
                  @Override
                  protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(new Echo());
                  }
                })
            .bind(InetAddress.getLoopbackAddress(), 0)
            .sync()
            .channel();
    client = new Socket();
    client.setReceiveBufferSize(16 * 1024);
    client.connect((InetSocketAddress) listening.localAddress());
    client.setSoTimeout(PATIENCE_MILLIS);
    server = accepted.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
  }

  @AfterEach
  void end() throws Exception {
    client.close();
    gate.reset();
    loops.shutdownGracefully(0, 5, TimeUnit.SECONDS).sync();
  }

  @Test
  void blocksTrafficWhileShutAndDeliversItInOrderWhenOpened() throws Exception {
    gate.shut(0);
    client.getOutputStream().write('a');
    var unused = server.writeAndFlush(server.alloc().buffer().writeByte('b'));
    assertSilent();

    gate.open();

    assertThat(client.getInputStream().readNBytes(2)).containsExactly('b', 'a');
  }

  @Test
  void shuttingHoldsEarlierWritesThatDidNotFitIntoTheSocket() throws Exception {
    var numbers = server.alloc().buffer(4 * NUMBERS);
    for (int i = 0; i < NUMBERS; i++) {
      numbers.writeInt(i);
    }
    var written = server.writeAndFlush(numbers);

    gate.shut(0);
    var input = client.getInputStream();
    var inTheSockets = new ByteArrayOutputStream();
    inTheSockets.write(readUntilSilence(client));
    assertThat(inTheSockets.size()).isLessThan(4 * NUMBERS);
    assertThat(written.isDone()).isFalse();
    gate.open();

    inTheSockets.write(input.readNBytes(4 * NUMBERS - inTheSockets.size()));
    var all = ByteBuffer.wrap(inTheSockets.toByteArray()).asIntBuffer();
    for (int i = 0; i < NUMBERS; i++) {
      assertThat(all.get(i)).isEqualTo(i);
    }
  }

  @Test
  void defersClosingTheConnectionWhileShut() throws Exception {
    gate.shut(0);

    var closed = server.close();
    assertSilent();
    assertThat(closed.isDone()).isFalse();
    gate.open();

    assertThat(client.getInputStream().read()).isEqualTo(-1);
    assertThat(closed.await(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void canBeShutAndOpenedAgainAndAgain() throws Exception {
    for (int i = 0; i < 100; i++) {
      gate.shut(0);
      client.getOutputStream().write(i);
      gate.open();
      assertThat(client.getInputStream().read()).isEqualTo(i);
    }
  }

  @Test
  void resetsTheConnectionWithoutSendingHeldBytes() throws Exception {
    gate.shut(0);
    var unused = server.writeAndFlush(server.alloc().buffer().writeByte('b'));

    gate.reset();

    assertThatThrownBy(() -> client.getInputStream().read())
        .isInstanceOf(SocketException.class)
        .hasMessageContaining("reset");
  }

  @Test
  void delayedWritesSucceedAtOnceUntilTheBufferIsFull() throws Exception {
    gate.delay(Duration.ofHours(1));

    var fitting =
        server.writeAndFlush(server.alloc().buffer().writeZero(OutboundDelay.BUFFER_BYTES));
    var beyond = server.writeAndFlush(server.alloc().buffer().writeByte('b'));

    assertThat(fitting.await(1, TimeUnit.MINUTES)).isTrue();
    assertSilent();
    assertThat(beyond.isDone()).isFalse();
    gate.delay(Duration.ZERO);
    client.getInputStream().skipNBytes(OutboundDelay.BUFFER_BYTES);
    assertThat(client.getInputStream().read()).isEqualTo('b');
    assertThat(beyond.await().isSuccess()).isTrue();
  }

  @Test
  void closingWaitsForDelayedBytesThatDoNotFitIntoTheSocket() throws Exception {
    gate.delay(Duration.ofMillis(1));

    server.writeAndFlush(server.alloc().buffer().writeZero(4 * NUMBERS)).sync();
    var unused = server.close();

    assertThat(client.getInputStream().readAllBytes().length).isEqualTo(4 * NUMBERS);
  }

  @Test
  void shutdownOutputWaitsForDelayedBytes() throws Exception {
    gate.delay(Duration.ofHours(1));

    var unused = server.writeAndFlush(server.alloc().buffer().writeByte('b'));
    server.eventLoop().submit(() -> ((DuplexChannel) server).shutdownOutput().isDone()).sync();
    assertSilent();
    gate.delay(Duration.ZERO);

    assertThat(client.getInputStream().readAllBytes()).containsExactly('b');
  }

  @Test
  void aResetFreesTheDelayedBytes() throws Exception {
    gate.delay(Duration.ofHours(1));
    var bytes = Unpooled.buffer().writeByte('b');
    server.writeAndFlush(bytes).sync();

    gate.reset();

    await().atMost(Duration.ofMinutes(1)).until(() -> bytes.refCnt() == 0);
  }

  private void assertSilent() throws IOException {
    assertThat(readUntilSilence(client)).isEmpty();
  }

  private final class Echo extends ChannelInboundHandlerAdapter {
    @Override
    public void channelActive(ChannelHandlerContext context) {
      accepted.add(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      var unused = context.writeAndFlush(message);
    }
  }
}
