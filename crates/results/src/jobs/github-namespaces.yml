      - name: Allow the namespaces in which the nodes run
        run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
