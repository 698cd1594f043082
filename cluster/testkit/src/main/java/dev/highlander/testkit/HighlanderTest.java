package dev.highlander.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Gives a JUnit test its own cluster, by injecting parameters of type {@link TestCluster} and
 * {@link io.fabric8.kubernetes.client.KubernetesClient} (with administrator rights).
 *
 * <p>A test method's parameter gets a fresh cluster for that test. A parameter of the constructor or of a
 * {@code @BeforeAll} method gets one for the whole class. Both are closed afterwards. An annotation on a method
 * overrides the one on its class. Works with JUnit 5 and 6.
 */
@Documented
@Inherited
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(ClusterParameters.class)
public @interface HighlanderTest {
    /** Whether Kubernetes' controllers run; see {@link TestCluster#withControllers(int)}. */
    boolean controllers() default false;

    /** The number of simulated nodes. A positive number also enables the controllers. */
    int nodes() default 0;
}
