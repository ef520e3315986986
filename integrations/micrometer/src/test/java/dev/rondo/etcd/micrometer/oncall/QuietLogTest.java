package dev.rondo.etcd.micrometer.oncall;

import static java.time.Duration.ofMinutes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.rondo.etcd.testing.Slow;
import dev.rondo.etcd.testing.fault.BusyLoops;
import dev.rondo.etcd.testing.run.FullRun;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests on real etcd that the log stays quiet while no member is at fault. */
@Slow
@FullRun.BeforeRelease
class QuietLogTest {
  @TempDir Path folder;

  @Test
  void tenMinutesWithoutFaultsLogNothingAndFireNoAlert() throws IOException {
    try (ObservedDeployment deployment = new ObservedDeployment()) {
      deployment.startServices(folder);

      deployment.runFor(ofMinutes(10));

      for (ServiceProcess service : deployment.services) {
        assertThat(service.log()).isEmpty();
        assertThat(service.scrapes().alerts(folder)).isEmpty();
      }
    }
  }

  @Test
  void tenMinutesOfCpuContentionLogAtMostTenLines() throws IOException {
    try (ObservedDeployment deployment = new ObservedDeployment()) {
      deployment.startServices(folder);

      BusyLoops loops = new BusyLoops(20);
      try (loops) {
        deployment.runFor(ofMinutes(10));
      }

      for (ServiceProcess service : deployment.services) {
        assertThat(service.log()).hasSizeLessThanOrEqualTo(10);
      }
    }
  }
}
