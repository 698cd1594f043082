package dev.highlander.spring;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.OrderComparator;

/** Inspects and corrects the advice around a bean with {@link RunOnce} methods. */
final class JobProxies {

    private JobProxies() {}

    static boolean isGuarded(Object bean) {
        for (Object each = bean; each instanceof Advised proxy; each = AopProxyUtils.getSingletonTarget(each)) {
            if (positionIn(proxy) >= 0) {
                return true;
            }
        }
        return false;
    }

    /**
     * Moves advice that stands before ours against its order to just behind ours. Spring 7 puts that of {@code @Retryable}
     * before all others, where a retry would find its time already started, and return as if it had succeeded. That of
     * {@code @Async} has the highest precedence, and stays.
     */
    static void restoreOrder(Object bean) {
        if (!(bean instanceof Advised proxy) || proxy.isFrozen()) {
            return;
        }
        int ours = positionIn(proxy);
        for (int i = ours - 1; i >= 0; i--) {
            Advisor[] advisors = proxy.getAdvisors();
            if (OrderComparator.INSTANCE.compare(advisors[i], advisors[ours]) > 0) {
                proxy.removeAdvisor(i);
                proxy.addAdvisor(ours, advisors[i]);
                ours--;
            }
        }
    }

    private static int positionIn(Advised proxy) {
        Advisor[] advisors = proxy.getAdvisors();
        for (int i = 0; i < advisors.length; i++) {
            if (advisors[i].getAdvice() instanceof RunOnceInterceptor) {
                return i;
            }
        }
        return -1;
    }
}
