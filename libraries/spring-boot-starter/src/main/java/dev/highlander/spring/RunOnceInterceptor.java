package dev.highlander.spring;

import java.util.Objects;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.ProxyMethodInvocation;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;

/** Hands each call of a {@link RunOnce} method to the {@link JobRunner}. */
record RunOnceInterceptor(ObjectProvider<Jobs> jobs, ObjectProvider<JobRunner> runner) implements MethodInterceptor {
    @Override
    public @Nullable Object invoke(MethodInvocation call) throws Throwable {
        Class<?> target = AopUtils.getTargetClass(Objects.requireNonNull(call.getThis()));
        Job job = jobs.getObject().of(AopUtils.getMostSpecificMethod(call.getMethod(), target));
        runner.getObject().run(job, (ProxyMethodInvocation) call);
        return null;
    }
}
