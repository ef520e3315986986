package dev.rondo.etcd.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;

/** The limits as Spring binds them without the starter's help. No live record has the step. */
@ConfigurationProperties("limits")
public class LimitsBean {
  private volatile int min = 1;
  private volatile int max = 10;
  private volatile int step = 1;

  public int getMin() {
    return min;
  }

  public void setMin(int min) {
    this.min = min;
  }

  public int getMax() {
    return max;
  }

  public void setMax(int max) {
    this.max = max;
  }

  public int getStep() {
    return step;
  }

  public void setStep(int step) {
    this.step = step;
  }
}
