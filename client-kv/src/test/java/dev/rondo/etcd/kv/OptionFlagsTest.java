package dev.rondo.etcd.kv;

import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.kv.watch.WatchOptions;
import java.util.List;
import org.junit.jupiter.api.Test;

class OptionFlagsTest {
  @Test
  void flagsOfRequestsCanBeUnset() {
    var get =
        GetOptions.chosen(
            options ->
                options
                    .serializable()
                    .keysOnly()
                    .countOnly()
                    .serializable(false)
                    .keysOnly(false)
                    .countOnly(false));
    var put =
        PutOptions.chosen(
            options ->
                options
                    .prevKv()
                    .ignoreValue()
                    .ignoreLease()
                    .prevKv(false)
                    .ignoreValue(false)
                    .ignoreLease(false));
    var delete = DeleteOptions.request(options -> options.prevKv().prevKv(false));
    var compact = CompactOptions.request(options -> options.physical().physical(false));

    assertThat(List.of(get.request(), put.request(), delete, compact))
        .allMatch(request -> request.getSerializedSize() == 0);
    assertThat(new ScanOptions().keysOnly().keysOnly(false).isKeysOnly).isFalse();
  }

  @Test
  void flagsOfAWatchCanBeUnset() {
    var unset =
        WatchOptions.of(
            watch -> {
              watch
                  .currentFirst()
                  .prevKv()
                  .noPuts()
                  .noDeletes()
                  .progressNotify()
                  .resyncWhenCompacted();
              watch.currentFirst(false).prevKv(false).noPuts(false).noDeletes(false);
              watch.progressNotify(false).resyncWhenCompacted(false);
            });

    assertThat(unset).usingRecursiveComparison().isEqualTo(WatchOptions.of(watch -> {}));
  }

  @Test
  void currentFirstIncludesResyncOnlyWhileItIsSet() {
    var set = WatchOptions.of(watch -> watch.currentFirst().resyncWhenCompacted(false));
    var unset = WatchOptions.of(watch -> watch.currentFirst().currentFirst(false));

    assertThat(set.resyncsWhenCompacted()).isTrue();
    assertThat(unset.resyncsWhenCompacted()).isFalse();
  }
}
