---
# The "ansible" package has these. With ansible-core alone: ansible-galaxy install -r requirements.yml
collections:
  - name: ansible.posix
