# Deploys one app to servers whose up.yaml has `include: up.d`; see docs/guides/deploy.md.
#   ansible-playbook -i one,two,three deploy.yaml -e release=42 -e build=$PWD/build
# A rollback is the same command with an earlier release.
- name: Deploy the shop
  hosts: all
  become: true
  gather_facts: false
  tasks:
    - name: Copy the programs
      ansible.builtin.copy:
        src: "{{ build }}/"
        dest: /srv/shop/releases/{{ release }}/
        mode: preserve
        directory_mode: "0755"

    - name: Write the workloads
      ansible.builtin.template:
        src: shop.yaml.j2
        dest: /etc/k8-highlander/up.d/shop.yaml
        owner: root
        mode: "0600"
        validate: highlander validate %s --with /etc/k8-highlander/up.yaml --as shop.yaml

    # These two are no handlers, so that a failed deployment fails again when it is repeated.
    - name: Wait until the workloads are in force
      ansible.builtin.command: highlander reload shop.yaml
      changed_when: false

    # For a worker that is not suspended, `resume` only waits.
    - name: Wait until the worker stays ready
      ansible.builtin.command: highlander resume shop/consumer --wait --timeout 5m
      run_once: true
      changed_when: false
